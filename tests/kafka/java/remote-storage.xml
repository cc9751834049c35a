<?xml version="1.0" encoding="UTF-8"?>
<!-- Not a part of the build: tests/kafka/check-migration.sh downloads the plugin with which Kafka's own tests tier topics to a directory. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.gq</groupId>
  <artifactId>gq-tests-kafka-remote-storage</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <dependencies>
    <!-- The script passes kafka.version from the root pom.xml. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-storage</artifactId><version>${kafka.version}</version><classifier>test-fixtures</classifier>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
    </plugins>
  </build>
</project>
