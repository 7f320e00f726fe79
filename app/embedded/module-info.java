/** Agents in the caller's JVM. */
module org.consulkv.embedded {
  exports org.consulkv.embedded;

  // For consul-kv-junit, which may be on the class path.
  opens org.consulkv.embedded.internal;

  requires static transitive org.jspecify;
  requires transitive micrometer.core;

  // The parts of the agent are automatic modules, which cannot require anything. So this module
  // names them and all that they use, except Ratis and RE2/J, which have no module names.
  requires org.consulkv.autojoin;
  requires org.consulkv.base;
  requires org.consulkv.checks;
  requires org.consulkv.cluster;
  requires org.consulkv.config;
  requires org.consulkv.consensus;
  requires org.consulkv.dns;
  requires org.consulkv.gossip;
  requires org.consulkv.hcl;
  requires org.consulkv.http;
  requires org.consulkv.interop;
  requires org.consulkv.login;
  requires org.consulkv.mesh;
  requires org.consulkv.net;
  requires org.consulkv.ports;
  requires org.consulkv.rpc;
  requires org.consulkv.runtime;
  requires org.consulkv.server;
  requires org.consulkv.state;
  requires org.consulkv.telemetry;
  requires org.consulkv.ui;
  requires tools.jackson.databind;
  requires com.google.protobuf;
  requires com.nimbusds.jose.jwt;
  requires io.netty.codec.compression;
  requires io.netty.codec.haproxy;
  requires io.netty.codec.http2;
  requires io.netty.internal.tcnative.openssl.linux.aarch_64;
  requires io.netty.internal.tcnative.openssl.linux.x86_64;
  requires io.netty.tcnative.classes.openssl;
  requires io.netty.transport.classes.epoll;
  requires io.netty.transport.epoll.linux.aarch_64;
  requires io.netty.transport.epoll.linux.x86_64;
  requires org.bouncycastle.pkix;
  requires org.dnsjava;
  requires org.slf4j;
  requires org.snakeyaml.engine;
  requires java.logging;
  requires java.management;
  requires java.naming;
  requires java.net.http;
  requires java.sql;
  requires java.xml;
  requires jdk.httpserver;
  requires jdk.jfr;
  requires jdk.management;
  requires jdk.unsupported;
}
