<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- The profiles for longer test runs, benchmarks, the simulation, fuzzing and mutation testing. -->
  <groupId>io.novakms</groupId>
  <artifactId>nova-kms-parent</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <name>Nova KMS: parent</name>

  <properties>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <pitest.version>1.31.0</pitest.version>
    <pitest.junit5.version>1.2.3</pitest.junit5.version>

    <!-- Only CI fails on a compiler warning: a new JDK's lint must not stop a user's build. -->
    <kms.werror>false</kms.werror>
    <!-- Only CI checks the format, because the check of a fresh clone takes most of a minute. -->
    <kms.format.phase>none</kms.format.phase>

    <!-- Tags of tests: -Pci runs "ci" too; -Plong also "long", in the place of "subset"; -Psoak also "soak". -->
    <kms.excluded>ci | long | soak</kms.excluded>
    <!-- How often a property is tried that says no number of its own. -->
    <kms.tries>250</kms.tries>
    <!-- Whether to build the Java client without running its tests. -->
    <kms.client.skipTests>true</kms.client.skipTests>
    <kms.wildfly.skip>true</kms.wildfly.skip>
    <!-- The seed of every property, or "random". -->
    <kms.seed>1</kms.seed>
    <!-- How many JVMs run classes of tests side by side. -->
    <kms.forks>3</kms.forks>
    <!-- Most of a test's code runs a few times: only what runs often enough is compiled for speed, and in small pieces. -->
    <kms.test.jvm>-XX:+UseSerialGC -XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=10000 -XX:Tier4CompileThreshold=100000 -XX:Tier4BackEdgeThreshold=400000 -XX:MaxInlineLevel=4 -XX:FreqInlineSize=70 -XX:InlineSmallCode=700</kms.test.jvm>
    <kms.unit.jvm>${kms.test.jvm}</kms.unit.jvm>
    <!-- Only a fuzzer that looks for new inputs needs them in every class. -->
    <kms.fuzz.hooks>false</kms.fuzz.hooks>
    <!-- The same for tests on servers, which wait for much of their time. -->
    <kms.server.forks>4</kms.server.forks>
    <!-- The large servers are then set up while the others wait for Payara Micro to be prepared. -->
    <kms.server.order>alphabetical</kms.server.order>
    <skipTests>false</skipTests>
    <!-- Failsafe does not read skipTests. -->
    <skipITs>${skipTests}</skipITs>

    <!-- The options of mvn -Pmutation (docs/design/mutation.md). -->
    <mutation.room />
    <mutation.classes />
    <mutation.since />
    <mutation.tests />
    <mutation.seconds />
    <mutation.threads />
    <mutation.resume />
    <sim.seeds />
    <sim.seed />
    <sim.first />
    <sim.hours />
    <sim.nodes />
    <sim.trace />
    <sim.shrink>false</sim.shrink>
    <sim.native>false</sim.native>
    <sim.disks>false</sim.disks>
    <sim.channels>false</sim.channels>
    <sim.mutant />
    <sim.main>Simulation</sim.main>
    <!-- The command of the adapter that mvn -Pconformance asks; and a part of the title of the scenes to play. -->
    <client />
    <scene />
    <bench.parts />
    <bench.former />
    <bench.only>.*</bench.only>
    <bench.measurements>3</bench.measurements>
    <bench.load.seconds>10</bench.load.seconds>
    <bench.load.tee>keystore</bench.load.tee>
    <bench.load.tls>false</bench.load.tls>
    <bench.load.warmup>90000</bench.load.warmup>
    <bench.load.java />
    <bench.former.java />
  </properties>

  <profiles>
    <profile>
      <!-- The formatter uses internals of javac, and may not run on a JDK that is newer than CI's.
           It is in the parent, because an activated profile would switch off the default profile of its own pom. -->
      <id>untested-jdk</id>
      <activation>
        <jdk>[26,)</jdk>
      </activation>
      <properties>
        <spotless.check.skip>true</spotless.check.skip>
      </properties>
    </profile>
    <profile>
      <!-- One unit test after a small edit: mvn -Pquick test -Dtest=NAME. It compiles only the changed
           files, and reuses the downloads of an earlier ordinary build. -->
      <id>quick</id>
      <properties>
        <maven.compiler.useIncrementalCompilation>false</maven.compiler.useIncrementalCompilation>
        <mdep.skip>true</mdep.skip>
        <enforcer.skip>true</enforcer.skip>
        <kms.excluded>long | soak</kms.excluded>
        <kms.forks>1</kms.forks>
        <kms.unit.jvm>-XX:+UseSerialGC -XX:TieredStopAtLevel=1</kms.unit.jvm>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-clean-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution>
                <!-- Otherwise the next ordinary build would find no changed file, and would not compile their users. -->
                <id>compile-everything-next-time</id>
                <goals>
                  <goal>clean</goal>
                </goals>
                <phase>initialize</phase>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${project.build.directory}/maven-status</directory>
                      <includes>
                        <include>**/inputFiles.lst</include>
                      </includes>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Fetches WildFly for mvn -Pdevnet -Ddevnet.server=wildfly. -->
      <id>devnet-on-wildfly</id>
      <activation>
        <property>
          <name>devnet.server</name>
          <value>wildfly</value>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>devnet-server</id>
                <goals>
                  <goal>unpack</goal>
                </goals>
                <phase>package</phase>
                <configuration>
                  <artifactItems>
                    <artifactItem>
                      <groupId>org.wildfly</groupId>
                      <artifactId>wildfly-dist</artifactId>
                      <version>${wildfly.version}</version>
                      <type>zip</type>
                    </artifactItem>
                  </artifactItems>
                  <outputDirectory>${project.build.directory}/server</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Fetches Payara Server for mvn -Pdevnet -Ddevnet.server=payara-server. -->
      <id>devnet-on-payara-server</id>
      <activation>
        <property>
          <name>devnet.server</name>
          <value>payara-server</value>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>devnet-server</id>
                <goals>
                  <goal>unpack</goal>
                </goals>
                <phase>package</phase>
                <configuration>
                  <artifactItems>
                    <artifactItem>
                      <groupId>fish.payara.distributions</groupId>
                      <artifactId>payara</artifactId>
                      <version>${payara.version}</version>
                      <type>zip</type>
                    </artifactItem>
                  </artifactItems>
                  <outputDirectory>${project.build.directory}/server</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- What CI runs for each change, on Payara Micro, Payara Server and WildFly: mvn -Pci verify. -->
      <id>ci</id>
      <properties>
        <kms.excluded>long | soak</kms.excluded>
        <kms.client.skipTests>false</kms.client.skipTests>
        <kms.wildfly.skip>false</kms.wildfly.skip>
        <kms.werror>true</kms.werror>
        <kms.format.phase>validate</kms.format.phase>
      </properties>
    </profile>
    <profile>
      <!-- With the tests that take long, before a release: mvn -Plong verify. -->
      <id>long</id>
      <properties>
        <kms.excluded>subset | soak</kms.excluded>
        <kms.client.skipTests>false</kms.client.skipTests>
        <kms.wildfly.skip>false</kms.wildfly.skip>
        <kms.tries>1000</kms.tries>
        <kms.werror>true</kms.werror>
        <kms.format.phase>validate</kms.format.phase>
        <!-- Its clusters are larger; and in this order, servers with a wrong clock, which mostly wait, do so one at a time. -->
        <kms.server.forks>3</kms.server.forks>
        <kms.server.order>reversealphabetical</kms.server.order>
      </properties>
    </profile>
    <profile>
      <!-- With what is repeated, too, hours in all: mvn -Psoak verify. -->
      <id>soak</id>
      <properties>
        <kms.fuzz.hooks>true</kms.fuzz.hooks>
        <kms.excluded>subset</kms.excluded>
        <kms.client.skipTests>false</kms.client.skipTests>
        <kms.wildfly.skip>false</kms.wildfly.skip>
        <kms.server.forks>3</kms.server.forks>
        <kms.server.order>reversealphabetical</kms.server.order>
        <kms.unit.jvm />
        <kms.tries>20000</kms.tries>
        <kms.seed>random</kms.seed>
      </properties>
    </profile>
    <profile>
      <!-- The acceptance tests on a copy of the user's WildFly or Payara Server: mvn -Pacceptance -Dserver=DIRECTORY. -->
      <id>acceptance</id>
      <properties>
        <kms.excluded>long | soak</kms.excluded>
        <test>none</test>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <it.test>UsersServerAcceptance</it.test>
      </properties>
      <build>
        <defaultGoal>verify</defaultGoal>
      </build>
    </profile>
    <profile>
      <!-- Fuzzes each parser of what comes from outside, one after the other, with one core:
           mvn -Pfuzz test, with -Dkms.fuzz=1h each for an hour, -Dtest=NAME one alone. -->
      <id>fuzz</id>
      <properties>
        <kms.fuzz>5m</kms.fuzz>
        <!-- The fuzzer runs one test in a process. -->
        <kms.forks>1</kms.forks>
        <kms.fuzz.hooks>true</kms.fuzz.hooks>
        <kms.unit.jvm />
        <test>*FuzzTest</test>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <reuseForks>false</reuseForks>
              <testFailureIgnore>false</testFailureIgnore>
              <environmentVariables>
                <JAZZER_FUZZ>1</JAZZER_FUZZ>
                <JAZZER_MAX_DURATION>${kms.fuzz}</JAZZER_MAX_DURATION>
              </environmentVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The simulation: mvn -Psimulate. -->
      <id>simulate</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
      <build>
        <defaultGoal>process-test-classes</defaultGoal>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>simulate</id>
                <goals>
                  <goal>exec</goal>
                </goals>
                <phase>process-test-classes</phase>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <classpathScope>test</classpathScope>
                  <inheritIo>true</inheritIo>
                  <commandlineArgs>-Xmx1g -XX:+UseSerialGC -Dsim.seeds=${sim.seeds} -Dsim.seed=${sim.seed} -Dsim.first=${sim.first} -Dsim.hours=${sim.hours} -Dsim.nodes=${sim.nodes} "-Dsim.trace=${sim.trace}" -Dsim.shrink=${sim.shrink} -Dsim.native=${sim.native} -Dsim.disks=${sim.disks} "-Dsim.mutant=${sim.mutant}" -Dsim.channels=${sim.channels} -Dsim.main=${sim.main} -classpath %classpath io.novakms.simulation.SimulationMain</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Plays honest and lying nodes to a client of any language: mvn -Pconformance -Dclient='command'. -->
      <id>conformance</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
      <build>
        <defaultGoal>process-test-classes</defaultGoal>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>conformance</id>
                <goals>
                  <goal>exec</goal>
                </goals>
                <phase>process-test-classes</phase>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <classpathScope>test</classpathScope>
                  <inheritIo>true</inheritIo>
                  <arguments>
                    <argument>-XX:+UseSerialGC</argument>
                    <argument>-XX:TieredStopAtLevel=1</argument>
                    <argument>-Dsun.net.httpserver.nodelay=true</argument>
                    <argument>-Dconformance.client=${client}</argument>
                    <argument>-Dconformance.scene=${scene}</argument>
                    <argument>-Dkms.seed=${kms.seed}</argument>
                    <argument>-classpath</argument>
                    <classpath />
                    <argument>io.novakms.conformance.ConformanceMain</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Removes safeguards one at a time, and fails if the unit tests notice too few: mvn -Pmutation. -->
      <id>mutation</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
      <dependencies>
        <dependency>
          <groupId>org.pitest</groupId>
          <artifactId>pitest-command-line</artifactId>
          <version>${pitest.version}</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.pitest</groupId>
          <artifactId>pitest-junit5-plugin</artifactId>
          <version>${pitest.junit5.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <defaultGoal>process-test-classes</defaultGoal>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>mutation-sources</id>
                <goals>
                  <goal>add-test-source</goal>
                  <goal>add-test-resource</goal>
                </goals>
                <phase>generate-test-sources</phase>
                <configuration>
                  <sources>
                    <source>src/mutation/java</source>
                  </sources>
                  <resources>
                    <resource>
                      <directory>src/mutation/resources</directory>
                    </resource>
                  </resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>mutation</id>
                <goals>
                  <goal>exec</goal>
                </goals>
                <phase>process-test-classes</phase>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <classpathScope>test</classpathScope>
                  <inheritIo>true</inheritIo>
                  <arguments>
                    <argument>-XX:+UseSerialGC</argument>
                    <argument>-XX:TieredStopAtLevel=1</argument>
                    <argument>-Dmutation.room=${mutation.room}</argument>
                    <argument>-Dmutation.classes=${mutation.classes}</argument>
                    <argument>-Dmutation.since=${mutation.since}</argument>
                    <argument>-Dmutation.tests=${mutation.tests}</argument>
                    <argument>-Dmutation.seconds=${mutation.seconds}</argument>
                    <argument>-Dmutation.threads=${mutation.threads}</argument>
                    <argument>-Dmutation.resume=${mutation.resume}</argument>
                    <argument>-classpath</argument>
                    <classpath />
                    <argument>io.novakms.mutation.MutationMain</argument>
                    <!-- For the JVMs of the tests. PIT starts one for each class, so they must start quickly. -->
                    <argument>-Xmx1g</argument>
                    <argument>-XX:+UseSerialGC</argument>
                    <argument>-XX:TieredStopAtLevel=1</argument>
                    <argument>-XX:ReservedCodeCacheSize=200m</argument>
                    <argument>-XX:+UnlockDiagnosticVMOptions</argument>
                    <argument>-XX:-BytecodeVerificationRemote</argument>
                    <argument>--enable-native-access=ALL-UNNAMED</argument>
                    <argument>-Dkms.seed=${kms.seed}</argument>
                    <argument>-Djazzer.hooks=false</argument>
                    <argument>-Djqwik.tries.default=100</argument>
                    <argument>-Djqwik.database=</argument>
                    <argument>-Dsun.net.httpserver.nodelay=true</argument>
                    <argument>-Dkms.npm=${npm.directory}</argument>
                    <argument>-Dkms.solidity=${solidity.directory}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Benchmarks: mvn -Pbench. -->
      <id>bench</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
      <dependencies>
        <dependency>
          <groupId>org.hdrhistogram</groupId>
          <artifactId>HdrHistogram</artifactId>
          <version>${hdrhistogram.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <defaultGoal>pre-integration-test</defaultGoal>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>bench-sources</id>
                <goals>
                  <goal>add-test-source</goal>
                </goals>
                <phase>generate-test-sources</phase>
                <configuration>
                  <sources>
                    <source>src/bench/java</source>
                  </sources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>bench</id>
                <goals>
                  <goal>exec</goal>
                </goals>
                <phase>pre-integration-test</phase>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <classpathScope>test</classpathScope>
                  <inheritIo>true</inheritIo>
                  <commandlineArgs>-XX:MaxGCPauseMillis=10 -Dkms.npm=${npm.directory} -Dkms.solidity=${solidity.directory} -Dkms.war=${project.build.directory}/${project.build.finalName}.war -Dpayara.micro.jar=${payara.micro.jar} -Dbench.parts=${bench.parts} "-Dbench.only=${bench.only}" "-Dbench.former=${bench.former}" "-Dbench.former.java=${bench.former.java}" -Dbench.measurements=${bench.measurements} -Dbench.load.seconds=${bench.load.seconds} -Dbench.load.tee=${bench.load.tee} -Dbench.load.tls=${bench.load.tls} -Dbench.load.warmup=${bench.load.warmup} "-Dbench.load.java=${bench.load.java}" -classpath %classpath io.novakms.bench.BenchMain</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
