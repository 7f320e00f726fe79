<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.consulkv</groupId>
    <artifactId>consul-kv</artifactId>
    <version>3.0.0</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>consul-kv-state</artifactId>
  <name>consul-kv-state</name>
  <description>The versioned store: values, tables, indexes, watches, commands, apply, queries, codecs. Pure.</description>

  <dependencies>
    <dependency>
      <groupId>${project.groupId}</groupId>
      <artifactId>consul-kv-ports</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>${project.groupId}</groupId>
      <artifactId>consul-kv-testkit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Compiles the generator of codecs for all modules with schemas. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>compile-generator</id>
            <phase>initialize</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${java.home}/bin/javac</executable>
              <classpathScope>compile</classpathScope>
              <arguments>
                <argument>-J-XX:+UseSerialGC</argument>
                <argument>-J-XX:TieredStopAtLevel=1</argument>
                <argument>-proc:none</argument>
                <argument>-classpath</argument>
                <classpath>
                  <dependency>com.google.protobuf:protobuf-java</dependency>
                </classpath>
                <argument>-d</argument>
                <argument>${project.build.directory}/generator</argument>
                <argument>${project.basedir}/src/build/java/org/consulkv/generator/CodecGenerator.java</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
