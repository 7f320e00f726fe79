package org.consulkv.applications.timed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.ACLProvider;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;

/// Curator on ZooKeeper.
final class CuratorStore implements Store {
  private final CuratorFramework curator;

  private static final class OnlyCreator implements ACLProvider {
    @Override
    public List<ACL> getDefaultAcl() {
      return ZooDefs.Ids.CREATOR_ALL_ACL;
    }

    @Override
    public List<ACL> getAclForPath(String path) {
      return getDefaultAcl();
    }
  }

  CuratorStore(Target target) {
    CuratorFrameworkFactory.Builder builder =
        CuratorFrameworkFactory.builder()
            .connectString(target.url().getAuthority())
            .ensembleTracker(false) // stays at the chosen server
            .retryPolicy(new RetryOneTime(100));
    if (target.isSecure()) {
      System.setProperty("zookeeper.client.secure", "true");
      System.setProperty(
          "zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
      System.setProperty("zookeeper.ssl.trustStore.location", target.authority().toString());
      builder
          .authorization("digest", ("bench:" + target.secret()).getBytes(UTF_8))
          .aclProvider(new OnlyCreator());
    }
    curator = builder.build();
    curator.start();
  }

  @Override
  public void create(String key, byte[] value) throws Exception {
    curator.create().orSetData().creatingParentsIfNeeded().forPath("/" + key, value);
  }

  @Override
  public void put(String key, byte[] value) throws Exception {
    curator.setData().forPath("/" + key, value);
  }

  @Override
  public int read(String key) throws Exception {
    curator.sync().forPath("/" + key); // does not wait; the session keeps the order
    return curator.getData().forPath("/" + key).length;
  }

  @Override
  public int list(String folder) throws Exception {
    return curator.getChildren().forPath("/" + folder).size();
  }

  @Override
  public Ending watch(String key, Consumer<byte[]> listener) {
    CuratorCache cache =
        CuratorCache.build(curator, "/" + key, CuratorCache.Options.SINGLE_NODE_CACHE);
    cache.listenable().addListener((_, _, node) -> listener.accept(node.getData()));
    cache.start();
    return cache::close;
  }

  @Override
  public Ending lock(String key) throws Exception {
    var mutex = new InterProcessMutex(curator, "/" + key);
    mutex.acquire();
    return mutex::release;
  }

  @Override
  public void close() {
    curator.close();
  }
}
