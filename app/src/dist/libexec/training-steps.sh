# shellcheck shell=sh
# The commands and requests that bin/train records. Each function prints one step a line; the class StartupCacheTraining explains
# the prefixes. Paths are relative to the working directory of the training, because the lines are split at spaces.

# The application's token. It is no secret: its cluster listens on the loopback address, and is deleted after the training.
app_token=00000000-0000-4000-8000-0000000000aa
manager=-token-file=secrets/management.token

# port_of NUMBER OFFSET: prints a port of an agent. The offsets from 0 are HTTP, RPC, LAN and WAN gossip, DNS and HTTPS.
port_of() {
  echo $((${port:?} + 10 * $1 + $2))
}

# The agents 0 to 2 are servers, and 3 and 4 are client agents, which get their certificates from another authority.
ca_of() {
  if [ "$1" -lt 3 ]; then echo secrets/ca.pem; else echo "data$1/auto-encrypt-ca.pem"; fi
}

# https NUMBER: the flags of a command that uses TLS.
https() {
  echo "-http-addr=https://127.0.0.1:$(port_of "$1" 5) -ca-file=$(ca_of "$1")"
}

write_inputs() {
  echo 'service { name = "train" port = 1 tags = ["a"] check { ttl = "1h" } }' >service.hcl
  echo 'service { name = "file" port = 2 meta { a = "b" } check { ttl = "1h" } }' >file.hcl
  echo '{"service": {"name": "json", "port": 3, "checks": [{"ttl": "1h"}]}}' >file.json
  echo 'key_prefix "" { policy = "write" } key_prefix "private/" { policy = "deny" } service_prefix "" { policy = "write" }
    session_prefix "" { policy = "write" } node_prefix "" { policy = "read" }' >app.hcl
  echo 'Kind = "service-defaults" Name = "train" Protocol = "http"' >defaults.hcl
  echo "$app_token" >app.token
  awk 'BEGIN {
    for (key = 0; key < 3000; key++) printf "%s{\"key\":\"many/%d\",\"flags\":0,\"value\":\"dmFsdWU=\"}", key ? "," : "[", key
    print "]"
  }' >many.json
}

# Test suites use `agent -dev` without TLS and ACLs. These steps also create the secrets of the cluster.
dev_steps() {
  echo '?kv put train/first 1'
  usual_commands ''
  echo "@$(port_of 5 4) consul.service.consul"
  echo '?watch -type=connect_roots'
  echo '?watch -type=connect_leaf -service=train'
  echo '?lock train/lock true'
  echo 'secure init secrets'
  echo '%rsa.pem rsa-key.pem'
}

# Prepares the new cluster, whose server 0 is the default address.
cluster_steps() {
  echo "?acl policy create $manager -name=app -rules=@app.hcl"
  echo "?acl token create $manager -policy-name=app -secret=$app_token"
  echo 'tls cert create -cli -ca=secrets/ca.pem -key=data0/secure/ca-key.pem'
  echo "?kv import $manager @many.json"
  echo "context add $(https 0) $manager train"
}

# command_steps CACHE: the steps for one of the caches of command-cache.sh. Each class in it delays every command that uses it.
command_steps() {
  tls="$(https 0) $manager"
  case $1 in
    command)
      echo 'version'
      usual_commands "$manager"
      other_commands "$manager"
      echo "-kv get $manager -http-addr=localhost:$(port_of 0 0) train/first"
      echo "=kv get $manager train/first"
      ;;
    command-run)
      echo "?services register $manager file.hcl file.json"
      running_commands "$manager"
      ;;
    command-tls) # servers 1 and 2 require a certificate of their clients
      echo "?kv get $(https 0) -token=$app_token train/first"
      echo "?kv get $(https 2) $manager -client-cert=dc1-cli-consul-0.pem -client-key=dc1-cli-consul-0-key.pem train/first"
      echo "?kv get $(https 1) $manager -ca-file=rsa.pem -client-cert=rsa.pem -client-key=rsa-key.pem train/first"
      usual_commands "$tls"
      other_commands "$tls"
      echo "?watch $tls -type=key -key=train/first"
      echo '?kv get -context=train train/first'
      echo "-kv get $tls -http-addr=https://localhost:$(port_of 0 5) train/first"
      echo "=kv get $tls train/first"
      ;;
    command-large) # `doctor` and `health` fail if they find a problem
      for flags in "$manager" "$tls"; do
        echo "-health $flags"
        echo "-doctor $flags"
        echo "?activity $flags"
        echo "?services register $flags file.hcl file.json"
        echo "?services deregister $flags file.hcl file.json"
        echo "?snapshot save $flags saved.snap"
      done
      echo "-config write $manager defaults.hcl" # these may fail, as they do if the service mesh is off
      echo "-config read $manager -kind=service-defaults -name=train"
      echo "-config list $manager -kind=service-defaults"
      echo "-intention create $manager train file"
      echo "-intention get $manager train file"
      echo "-intention check $manager train file"
      echo "-intention delete $manager train file"
      echo "-connect ca get-config $manager"
      echo 'validate config server.hcl'
      echo 'snapshot inspect saved.snap'
      running_commands "$tls"
      ;;
  esac
}

# Server 0 as the leader and as a follower, quiet and busy, and in a failover. Server 1 has the process id $1.
server_steps() {
  usual_commands "$(https 0) $manager"
  new_connections 0
  echo "-operator raft transfer-leader $manager -id=00000000-0000-4000-8000-000000000000" # it may lead already
  echo "?kv put $(https 3) $manager train/first 1"
  quiet_requests 3
  quiet_requests 0
  agentless_requests 0
  many_keys
  echo "+http://127.0.0.1:$(port_of 0 0) $(ca_of 0) app.token HTTP_1_1"
  transactions
  echo "+https://127.0.0.1:$(port_of 0 5) $(ca_of 0) secrets/management.token HTTP_1_1"
  registrations
  for _ in 1 2 3 4 5 6 7 8 9 10; do echo '<agent/metrics'; done
  echo "-operator raft transfer-leader $manager -id=00000000-0000-4000-8000-000000000001" # it may lead already
  echo "?kv put $manager train/first 2"
  quiet_requests 0
  many_keys
  echo "!$1"
  echo "?kv put $manager train/first 3"
}

client_steps() {
  usual_commands "$(https 4) $manager"
  new_connections 4
  echo "?kv get $manager -stale -recurse train/"
  echo "?watch $manager -type=service -service=train"
  echo "?services register $manager -name=registered"
  quiet_requests 4
  agentless_requests 4
}

# usual_commands FLAGS
usual_commands() {
  cat <<END
?kv put $1 train/first 1
?kv get $1 train/first
?kv get $1 -detailed train/first
-kv put $1 -cas -modify-index=0 train/new value
?kv get $1 -recurse train/
?kv get $1 -keys train/
?kv export $1 train/
?kv delete $1 train/new
?members $1
?catalog services $1
?catalog nodes $1
?operator raft list-peers $1
?info $1
END
}

# other_commands FLAGS
other_commands() {
  cat <<END
?kv ls $1 train/
-kv get $1 train/missing
?kv delete $1 -recurse deleted/
?acl policy list $1
?acl policy read $1 -name=app
?acl token create $1 -policy-name=app
?acl token list $1
?acl token read $1 -self
?services register $1 -name=flags -port=1 -tag=a
?services deregister $1 -id=flags
?services register $1 -agentless -name=agentless -port=1
?services deregister $1 -agentless -id=agentless
?catalog datacenters $1
?catalog service $1 train
END
}

# running_commands FLAGS: those that start programs. The last one ends the process. A watch ends when its handler fails.
running_commands() {
  cat <<END
?watch $1 -type=key -key=train/first
-watch $1 -type=key -key=train/first false
?watch $1 -type=service -service=train
?services run $1 -name=run -- true
=lock $1 train/lock true
END
}

# new_connections NUMBER: scripts call an agent with a new connection each time.
new_connections() {
  awk -v flags="$(https "$1") $manager" 'BEGIN {
    for (round = 0; round < 20; round++) print "?kv put " flags " train/first 1\n?kv get " flags " train/first"
  }'
}

# quiet_requests NUMBER: an application's requests to an agent, one at a time, in each protocol. Each kind is sent more
# often than the threshold of bin/train.
quiet_requests() {
  for server in "http://127.0.0.1:$(port_of "$1" 0) HTTP_1_1" "https://127.0.0.1:$(port_of "$1" 5) HTTP_1_1" \
    "https://127.0.0.1:$(port_of "$1" 5) HTTP_2"; do
    echo "+${server% *} $(ca_of "$1") app.token ${server#* }"
    awk -v dns="$(port_of "$1" 4)" 'BEGIN {
      print ">kv/train/watched first"
      for (round = 0; round < 48; round++) {
        print ">kv/train/one " round
        print "<kv/train/one"
        print "<kv/train/one?" (round % 2 ? "consistent" : "stale")
        print "~kv/train/watched " round
        print "<health/service/train?passing"
        print "@" dns " train.service.consul"
      }
    }'
  done
}

# agentless_requests NUMBER
agentless_requests() {
  echo "+https://127.0.0.1:$(port_of "$1" 5) $(ca_of "$1") app.token HTTP_1_1"
  awk 'BEGIN {
    for (round = 0; round < 130; round++) {
      print ">agent/service/register?agentless {\"Name\":\"web\",\"Address\":\"127.0.0.1\",\"Port\":1,\"Check\":{\"TTL\":\"1h\"}}"
      print ">agent/check/pass/service:web?agentless "
      print ">agent/service/deregister/web?agentless "
    }
  }'
}

many_keys() {
  echo "?kv import $manager @many.json"
  echo "?kv export $manager many/"
  echo "?kv delete $manager -recurse many/"
}

transactions() {
  awk 'BEGIN {
    for (key = 0; key < 32000; key++) {
      printf "%s", key % 64 ? "," : ">txn ["
      printf "{\"KV\":{\"Verb\":\"set\",\"Key\":\"txn/%d\",\"Value\":\"%08d\"}}", key % 20000, key
      if (key % 64 == 63) print "]"
    }
  }'
}

registrations() {
  awk 'BEGIN {
    for (node = 0; node < 1500; node++) {
      printf ">catalog/register {\"Node\":\"n%d\",\"Address\":\"10.0.0.1\",", node
      printf "\"Service\":{\"Service\":\"s%d\",\"Port\":1,\"Tags\":[\"a\"],\"Meta\":{\"a\":\"b\"}},", node % 50
      printf "\"Check\":{\"Name\":\"c\",\"Status\":\"passing\",\"ServiceID\":\"s%d\"}}\n", node % 50
    }
  }'
}
