package io.novakms.cluster;

import static org.awaitility.Awaitility.await;

import io.novakms.devnet.CertificateAuthority;
import io.novakms.devnet.Directories;
import io.novakms.devnet.FreePorts;
import java.nio.file.Path;

/** The ways to run a node beside {@code start-micro.sh}, each with a release's own tools. */
enum Hosting {
  /** A directory from {@code nova-kms init}, under {@code nova-kms server}. */
  COMMAND {
    @Override
    void create(OperatedNode node, Release release) {
      node.issuePemFiles();
      node.run(
          """
          . ./node.env
          grep -E '^(NODE_URL|KMS_APP_ID|.*_ADDRESS)=' node.env > cluster.env
          '%s' init node --settings cluster.env --cert front.pem --cert-key front.key \\
            --port %d --health-port "$HEALTH_PORT" --set KMS_WARM_UP_SECONDS=0 \\
            $(sed -En 's/^(JMX_PORT|KMS_BOOTSTRAP|.*_(PEERS|SECONDS|MINUTE|TMPFS))=/--set=&/p' node.env) \\
            --set "KMS_CA_FILE=$KMS_CA_FILE" --set KMS_CUSTODIANS=none
          """
              .formatted(release.command(), node.port()));
      start(node, release);
    }

    @Override
    void configure(OperatedNode node, Release release) {
      // The command brings its configuration with it.
    }

    @Override
    void start(OperatedNode node, Release release) {
      node.launch(
          "exec '%s' server node --payara '%s' --heap 512m --java-option=%s"
              .formatted(release.command(), release.server(), QUICK_START));
    }

    @Override
    void drain(OperatedNode node) {
      drainAt(node, "node");
    }
  },

  /** A WildFly that {@code configure.sh} has set up from a {@code server.env}. */
  WILDFLY {
    @Override
    void create(OperatedNode node, Release release) {
      Directories.copy(Path.of(System.getProperty("wildfly.home")), node.file("wildfly"));
      node.run(
          """
          cat '%s/server-config/wildfly/server.env' - > server.env << END
          HTTPS_ADDRESS=127.0.0.1
          HTTPS_PORT=%d
          MANAGEMENT_PORT=%d
          TLS_KEYSTORE=$PWD/tls.p12
          TLS_ALIAS=%s
          TLS_KEYSTORE_PASSWORD=%s
          AUDIT_LOG=$PWD/audit.log
          END
          """
              .formatted(
                  release.files(),
                  node.port(),
                  FreePorts.next(),
                  CertificateAuthority.ALIAS,
                  CertificateAuthority.PASSWORD));
      configure(node, release);
      start(node, release);
    }

    @Override
    void configure(OperatedNode node, Release release) {
      node.run(
          "JAVA_OPTS=%s '%s/server-config/wildfly/configure.sh' wildfly server.env"
              .formatted(QUICK_START, release.files()));
    }

    @Override
    void start(OperatedNode node, Release release) {
      int logged = node.log().length();
      // The option stands for an updated Java, which this WAR needs under the former scripts.
      node.launch(
          """
          set -a; . ./node.env; . ./server.env
          LAUNCH_JBOSS_IN_BACKGROUND=true PREPEND_JAVA_OPTS='%s -XX:-UseBASE64Intrinsics'
          exec wildfly/bin/standalone.sh
          """
              .formatted(QUICK_START));
      await().atMost(Clusters.DEADLINE).until(() -> node.log().indexOf(STARTED, logged) >= 0);
      node.run(
          """
          . ./server.env
          JAVA_OPTS=%s wildfly/bin/jboss-cli.sh --connect --timeout=120000 \\
            "--controller=127.0.0.1:$MANAGEMENT_PORT" '--command=deploy --force "%s"'
          """
              .formatted(QUICK_START, release.war()));
    }

    @Override
    void drain(OperatedNode node) {
      drainAt(node, "wildfly");
    }
  };

  private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

  /** The code of the message that WildFly logs when it has started without errors. */
  private static final String STARTED = "WFLYSRV0025";

  /** Sets a new node up, and starts it. */
  abstract void create(OperatedNode node, Release release);

  /** Applies the release's {@code server-config} to a stopped node. */
  abstract void configure(OperatedNode node, Release release);

  /** Starts a stopped node with the release's WAR. It may return before the node listens. */
  abstract void start(OperatedNode node, Release release);

  /** Drains the node completely, with the command of this release. */
  abstract void drain(OperatedNode node);

  private static void drainAt(OperatedNode node, String directory) {
    node.run("'%s' node drain --dir %s".formatted(Release.present().command(), directory));
  }
}
