/** A client for consul-kv and Consul. */
module org.consulkv.client {
  exports org.consulkv.client;

  requires transitive java.net.http;
  requires static transitive org.jspecify;
  requires org.consulkv.net;
  requires org.consulkv.protocol;
}
