# shellcheck shell=sh
# Prints what explains a failed test on the kubelet: the pods, the recent events, and the end of each log.
for namespace in consul apps; do
  kubectl -n $namespace get pods -o wide
  kubectl -n $namespace get events --sort-by=.lastTimestamp | tail -n 20
  for pod in $(kubectl -n $namespace get pods -o name); do
    echo "== $pod"
    kubectl -n $namespace logs --all-containers --tail=40 "$pod" || true
  done
done
