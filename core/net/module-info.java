/** Internal to consul-kv. */
module org.consulkv.net {
  exports org.consulkv.net;

  requires static org.jspecify;
}
