/** Agents for JUnit tests. */
module org.consulkv.junit {
  exports org.consulkv.junit;

  // JUnit creates the extension, which is not public.
  opens org.consulkv.junit to
      org.junit.platform.commons;

  requires transitive org.consulkv.client;
  requires transitive org.junit.jupiter.api;
  requires org.junit.platform.commons;

  // For the agent inside this jar, whose class loader finds only the modules that were resolved.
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
