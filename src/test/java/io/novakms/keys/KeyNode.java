package io.novakms.keys;

import static io.novakms.sync.Replica.SECRET;

import io.novakms.crypto.StrictJson;
import io.novakms.model.Wallet;
import io.novakms.peer.HolderStatement;
import io.novakms.peer.PeerKinds;
import io.novakms.peer.PeerSet;
import io.novakms.peer.ProtocolNumber;
import io.novakms.sync.Replica;
import io.novakms.sync.SyncContext;
import io.novakms.sync.claim.ClaimCluster;
import io.novakms.sync.claim.ClaimNode;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** A node of a {@link ClaimCluster} with key records. It takes all members for this release. */
public final class KeyNode {
  public final ClaimNode node;
  public final Wallet wallet;
  public final SyncContext context;
  public final KeyMembers members;
  public final KeyRecords records;

  private final PeerKinds kinds = new PeerKinds();

  private KeyNode(ClaimNode node) {
    this.node = node;
    wallet = node.wallet;
    context = node.readParts.context();
    members = new KeyMembers(context, this::peers, kinds, ClaimCluster.TIMEOUT, true);
    records = new KeyRecords(node.store, node.registers, Replica.VALUES, members);
  }

  /** Returns the nodes of {@code cluster}, which have not recorded the start yet. */
  public static List<KeyNode> of(ClaimCluster cluster) {
    cluster.protocol = ProtocolNumber.CURRENT;
    List<KeyNode> nodes = cluster.members.stream().map(KeyNode::new).toList();
    nodes.forEach(node -> nodes.forEach(node::hearsThisRelease));
    return nodes;
  }

  /** Returns the nodes of {@code cluster}, once all of them have the record of the start. */
  public static List<KeyNode> started(ClaimCluster cluster) {
    List<KeyNode> nodes = of(cluster);
    nodes.get(0).records.requireStarted(SECRET);
    cluster.members.forEach(ClaimNode::tick);
    return nodes;
  }

  public PeerSet peers() {
    return node.readParts.peers().get();
  }

  /** Makes this node take {@code member} for a node of this release. */
  public void hearsThisRelease(KeyNode member) {
    ObjectNode response = StrictJson.object("{\"bound\": {}}");
    HolderStatement.write(response, SECRET.syncMac(), member.wallet, "0x00");
    kinds.learn(member.node.peer, response);
  }

  /** Makes this node take {@code member} for a native node, which keeps no key records. */
  public void hearsNative(KeyNode member) {
    kinds.learn(member.node.peer, StrictJson.object("{}"));
  }
}
