<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.consulkv</groupId>
    <artifactId>consul-kv</artifactId>
    <version>2.0.0-SNAPSHOT</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>consul-kv-faults</artifactId>
  <description>Tests of real processes under faults</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <!-- Most classes spend their time waiting. Those that measure response times are @Isolated. -->
    <test.concurrent>true</test.concurrent>
    <test.threads>3</test.threads>
  </properties>

  <dependencies>
    <!-- Only for the build order: the tests run the distribution. -->
    <dependency>
      <groupId>${project.groupId}</groupId>
      <artifactId>consul-kv-app</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>${project.groupId}</groupId>
      <artifactId>consul-kv-testkit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>${project.groupId}</groupId>
      <artifactId>consul-kv-pki</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>${project.groupId}</groupId>
      <artifactId>consul-kv-client</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.google.errorprone</groupId>
      <artifactId>error_prone_annotations</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <consul.dist>${project.basedir}/../../app/target/dist</consul.dist>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The clients of the long form never pause, so one test class uses the whole machine. -->
    <profile>
      <id>long-faults</id>
      <activation>
        <property>
          <name>faults</name>
          <value>long</value>
        </property>
      </activation>
      <properties>
        <test.concurrent>false</test.concurrent>
        <!-- Without the optimizing compiler, encrypting a flood would take the processors from the server. -->
        <test.jvm.options>-XX:TieredStopAtLevel=4</test.jvm.options>
      </properties>
    </profile>
  </profiles>
</project>
