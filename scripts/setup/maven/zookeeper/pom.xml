<!-- ZooKeeper's server, for tests. engines.mjs sets engine.version. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>quorate</groupId>
  <artifactId>zookeeper</artifactId>
  <version>0</version>
  <dependencies>
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper</artifactId>
      <version>${engine.version}</version>
    </dependency>
  </dependencies>
</project>
