<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.gq</groupId>
    <artifactId>gq-parent</artifactId>
    <version>${revision}${changelist}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>gq-tests-it</artifactId>
  <name>gq-tests-it</name>
  <description>Integration tests, on real brokers</description>
  <properties>
    <test.jvm.args>-Dgq.it.archives=${maven.multiModuleProjectDirectory}/target/archives</test.jvm.args>
    <test.timeout>3 m</test.timeout>
  </properties>
  <dependencies>
    <dependency><groupId>io.gq</groupId><artifactId>gq-broker</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-client-unshaded</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-testing</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-tests-cluster</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency>
      <!-- Its StandardAuthorizer is the oracle for the ACL rules. -->
      <groupId>org.apache.kafka</groupId><artifactId>kafka-metadata</artifactId><version>${kafka.version}</version><scope>test</scope>
      <exclusions>
        <exclusion><groupId>org.apache.kafka</groupId><artifactId>kafka-raft</artifactId></exclusion>
        <exclusion><groupId>com.fasterxml.jackson.core</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>
