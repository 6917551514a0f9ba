/**
 * The client of Nova KMS. The name is the one that Java derives from the jar's file name, which
 * programs already use. The adapters for web3j, CDI and MicroProfile Config need the class path,
 * because web3j's jars and the Config API have no stable module names.
 */
module nova.kms.client {
  requires transitive tools.jackson.databind;
  requires transitive java.net.http;
  requires org.bouncycastle.provider;

  exports io.novakms.client;
  exports io.novakms.client.web3j;
}
