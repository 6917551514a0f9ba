package io.novakms.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.client.Requests.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Turns calls into the protocol's requests. */
sealed class ClusterKms implements NovaKms permits FakeKms {
  private final Requests cluster;
  private final Batches batches;
  private final Duration deadline;

  ClusterKms(Requests cluster, Duration deadline) {
    this(cluster, new Batches(cluster), deadline);
  }

  private ClusterKms(Requests cluster, Batches batches, Duration deadline) {
    this.cluster = cluster;
    this.batches = batches;
    this.deadline = Deadline.positive(deadline);
  }

  @Override
  public NovaKms within(Duration deadline) {
    return new ClusterKms(cluster, batches, deadline);
  }

  @Override
  public byte[] derive(String path, String context, int length) {
    return run(Operation.derive(path, context, length));
  }

  @Override
  public byte[] derive(String path, String context, int length, Policy policy) {
    return run(Operation.derive(path, context, length, policy));
  }

  @Override
  public Optional<Value> get(String key) {
    return run(Operation.get(key));
  }

  @Override
  public Optional<Value> getConsistent(String key) {
    return run(Operation.getConsistent(key));
  }

  @Override
  public Written put(String key, byte[] value, Write write) {
    return run(Operation.put(key, value, write));
  }

  @Override
  public boolean delete(String key, Write write) {
    return run(Operation.delete(key, write));
  }

  @Override
  public Keys keys() {
    return keys("");
  }

  @Override
  public PagedKeys iterateKeys(String prefix, int pageSize) {
    return new PagedKeys(pageSize, after -> page(prefix, after, pageSize));
  }

  private PagedKeys.Page page(String prefix, String after, int pageSize) {
    String route =
        Requests.DATA
            + ("?prefix=" + Http.encoded(prefix) + "&limit=" + pageSize)
            + (after.isEmpty() ? "" : "&after=" + Http.encoded(after));
    return PagedKeys.Page.of(ask(new Request("GET", route, Optional.empty())), prefix, after);
  }

  @Override
  public PublicKey publicKey(String key, Algorithm algorithm) {
    return run(Operation.publicKey(key, algorithm));
  }

  @Override
  public PublicKey publicKey(String key, Algorithm algorithm, Policy policy) {
    return run(Operation.publicKey(key, algorithm, policy));
  }

  @Override
  public KeyProof keyProof(String key, Algorithm algorithm) {
    return keyProof(key, algorithm, Optional.empty());
  }

  @Override
  public KeyProof keyProof(String key, Algorithm algorithm, Policy policy) {
    return keyProof(key, algorithm, Optional.of(policy));
  }

  private KeyProof keyProof(String key, Algorithm algorithm, Optional<Policy> policy) {
    ObjectNode body = Operation.signingKey(key, algorithm).put("proof", true);
    Request plain = Operation.post("/kms/public-key", body, policy);
    Request request =
        new Request(
            plain.method(),
            plain.route(),
            plain.body(),
            plain.isHonoured().and(response -> response.path("proof").isObject()));
    ObjectNode published = Responses.echoing(ask(request), "key", key).deepCopy();
    published.remove("bound");
    return new KeyProof(published);
  }

  @Override
  public Signature sign(String key, Algorithm algorithm, ToSign what) {
    return run(Operation.sign(key, algorithm, what));
  }

  @Override
  public Signature sign(String key, Algorithm algorithm, ToSign what, Policy policy) {
    return run(Operation.sign(key, algorithm, what, policy));
  }

  @Override
  public Results batch(List<? extends Operation<?>> operations) {
    return batches.run(operations, Deadline.in(deadline));
  }

  private <T> T run(Operation<T> operation) {
    return operation.read(cluster.ask(operation.newRequest(), Deadline.in(deadline)));
  }

  private JsonNode ask(Request request) {
    return Responses.found(cluster.ask(request, Deadline.in(deadline)));
  }
}
