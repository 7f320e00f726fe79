/** Internal to the client of consul-kv. */
module org.consulkv.protocol {
  exports org.consulkv.protocol.agents to
      org.consulkv.client;
  exports org.consulkv.protocol.api to
      org.consulkv.client;
  exports org.consulkv.protocol.http to
      org.consulkv.client;
  exports org.consulkv.protocol.json to
      org.consulkv.client;
  exports org.consulkv.protocol.lock to
      org.consulkv.client;
  exports org.consulkv.protocol.presence to
      org.consulkv.client;
  exports org.consulkv.protocol.retry to
      org.consulkv.client;
  exports org.consulkv.protocol.socket to
      org.consulkv.client;
  exports org.consulkv.protocol.watch to
      org.consulkv.client;

  requires static org.jspecify;
  requires java.net.http;
  requires jdk.net;
  requires org.consulkv.net;
}
