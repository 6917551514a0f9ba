package io.novakms.client;

import io.novakms.client.Requests.Request;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Turns calls into the protocol's requests. */
sealed class ClusterKms implements NovaKms permits FakeKms {
  private final Requests cluster;
  private final Batches batches;
  private final LatestKeys latest;
  private final ErasableKeys erasable;
  private final OptionalInt configuredGeneration;
  private final boolean isView;
  private final Duration deadline;
  private final boolean isDefaultDeadline;
  private final OptionalInt generation;
  private final Optional<String> erasableKey;
  private final Consistency consistency;

  ClusterKms(Requests cluster, Duration deadline) {
    this(cluster, deadline, true, OptionalInt.empty());
  }

  /** Creates a client whose calls use {@code configuredGeneration} if they name none. */
  ClusterKms(
      Requests cluster,
      Duration deadline,
      boolean isDefaultDeadline,
      OptionalInt configuredGeneration) {
    this.configuredGeneration = configuredGeneration;
    this.isView = false;
    this.cluster = cluster;
    this.batches = new Batches(cluster);
    this.latest = new LatestKeys(cluster, LatestKeys.MAX_IDLE);
    this.erasable = new ErasableKeys(cluster);
    this.deadline = Deadline.positive(deadline);
    this.isDefaultDeadline = isDefaultDeadline;
    this.generation = OptionalInt.empty();
    this.erasableKey = Optional.empty();
    this.consistency = Consistency.DEFAULT;
  }

  private ClusterKms(
      ClusterKms shared,
      Duration deadline,
      boolean isDefaultDeadline,
      OptionalInt generation,
      Optional<String> erasableKey,
      Consistency consistency) {
    this.configuredGeneration = shared.configuredGeneration;
    this.isView = true;
    this.cluster = shared.cluster;
    this.batches = shared.batches;
    this.latest = shared.latest;
    this.erasable = shared.erasable;
    this.deadline = Deadline.positive(deadline);
    this.isDefaultDeadline = isDefaultDeadline;
    this.generation = generation;
    this.erasableKey = erasableKey;
    this.consistency = consistency;
  }

  @Override
  public void close() {
    cluster.close(isView);
  }

  @Override
  public NovaKms within(Duration deadline) {
    return new ClusterKms(this, deadline, false, generation, erasableKey, consistency);
  }

  @Override
  public NovaKms consistent(boolean isConsistent) {
    Consistency chosen = isConsistent ? Consistency.CONSISTENT : Consistency.OWN_COPY;
    return new ClusterKms(this, deadline, isDefaultDeadline, generation, erasableKey, chosen);
  }

  @Override
  public NovaKms inGeneration(int generation) {
    return new ClusterKms(
        this,
        deadline,
        isDefaultDeadline,
        OptionalInt.of(Generations.checked(generation)),
        erasableKey,
        consistency);
  }

  @Override
  public NovaKms inFormat(int format) {
    NovaKms.super.inFormat(format);
    return new ClusterKms(this, deadline, isDefaultDeadline, generation, erasableKey, consistency);
  }

  @Override
  public NovaKms withErasableKey(String name) {
    return new ClusterKms(
        this,
        deadline,
        isDefaultDeadline,
        generation,
        Optional.of(ErasableKeys.checked(name)),
        consistency);
  }

  @Override
  public void createErasableKey(String name) {
    erasable.create(ErasableKeys.checked(name), Deadline.in(deadline));
  }

  @Override
  public void eraseKey(String name) {
    erasable.erase(ErasableKeys.checked(name), Deadline.in(deadline));
  }

  @Override
  public int latestGeneration() {
    return latest.ask(Deadline.in(deadline));
  }

  @Override
  public byte[] encrypt(byte[] plaintext, byte[] associatedData) {
    return encrypt(plaintext, associatedData, Optional.empty());
  }

  @Override
  public byte[] encrypt(byte[] plaintext, byte[] associatedData, Policy policy) {
    return encrypt(plaintext, associatedData, Optional.of(policy));
  }

  private byte[] encrypt(byte[] plaintext, byte[] associatedData, Optional<Policy> policy) {
    List<Row> row = List.of(Row.borrowing(plaintext, associatedData));
    return cipher(policy).encrypt(row, generation).get(0).get();
  }

  @Override
  public byte[] decrypt(byte[] ciphertext, byte[] associatedData, int minGeneration) {
    List<Row> row = List.of(Row.borrowing(ciphertext, associatedData));
    return cipher(Optional.empty()).decrypt(row, minGeneration).get(0).get();
  }

  @Override
  public byte[] decrypt(
      byte[] ciphertext, byte[] associatedData, Policy policy, int minGeneration) {
    List<Row> row = List.of(Row.borrowing(ciphertext, associatedData));
    return cipher(Optional.of(policy)).decrypt(row, minGeneration).get(0).get();
  }

  @Override
  public RowResults encryptMany(List<Row> rows) {
    MessageCipher cipher = cipher(Optional.empty());
    return RowResults.byPage(rows, page -> cipher.encrypt(page, generation));
  }

  @Override
  public RowResults encryptMany(List<Row> rows, Policy policy) {
    MessageCipher cipher = cipher(Optional.of(policy));
    return RowResults.byPage(rows, page -> cipher.encrypt(page, generation));
  }

  @Override
  public RowResults decryptMany(List<Row> rows, int minGeneration) {
    MessageCipher cipher = cipher(Optional.empty());
    return RowResults.byPage(rows, page -> cipher.decrypt(page, minGeneration));
  }

  @Override
  public RowResults decryptMany(List<Row> rows, Policy policy, int minGeneration) {
    MessageCipher cipher = cipher(Optional.of(policy));
    return RowResults.byPage(rows, page -> cipher.decrypt(page, minGeneration));
  }

  @Override
  public byte[] reencrypt(byte[] ciphertext, byte[] associatedData, int minGeneration) {
    List<Row> row = List.of(Row.borrowing(ciphertext, associatedData));
    return cipher(Optional.empty()).reencrypt(row, minGeneration, generation).get(0).get();
  }

  @Override
  public byte[] reencrypt(
      byte[] ciphertext, byte[] associatedData, Policy policy, int minGeneration) {
    List<Row> row = List.of(Row.borrowing(ciphertext, associatedData));
    return cipher(Optional.of(policy)).reencrypt(row, minGeneration, generation).get(0).get();
  }

  @Override
  public RowResults reencryptMany(List<Row> rows, int minGeneration) {
    MessageCipher cipher = cipher(Optional.empty());
    return RowResults.byPage(rows, page -> cipher.reencrypt(page, minGeneration, generation));
  }

  @Override
  public RowResults reencryptMany(List<Row> rows, Policy policy, int minGeneration) {
    MessageCipher cipher = cipher(Optional.of(policy));
    return RowResults.byPage(rows, page -> cipher.reencrypt(page, minGeneration, generation));
  }

  /** Returns the generation of derived keys and signing keys, unless nothing names one. */
  private OptionalInt keyGeneration() {
    return generation.isPresent() ? generation : configuredGeneration;
  }

  private MessageCipher cipher(Optional<Policy> policy) {
    return new MessageCipher(batches, latest, policy, erasableKey, deadline);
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
  public Keys keys(String prefix) {
    Deadline end = Deadline.in(deadline);
    int pageSize = PagedKeys.MAX_PAGE_SIZE;
    return new PagedKeys(prefix, pageSize, after -> page(prefix, after, pageSize, end)).collect();
  }

  @Override
  public PagedKeys iterateKeys(String prefix, int pageSize) {
    return new PagedKeys(
        prefix, pageSize, after -> page(prefix, after, pageSize, Deadline.in(deadline)));
  }

  private PagedKeys.Page page(String prefix, String after, int pageSize, Deadline end) {
    String route =
        Requests.DATA
            + ("?prefix=" + Http.encoded(prefix) + "&limit=" + pageSize)
            + (after.isEmpty() ? "" : "&after=" + Http.encoded(after))
            + consistency.query();
    // An older node ignores the demand, and lists its own copy.
    Predicate<JsonNode> isHonoured =
        page -> consistency != Consistency.CONSISTENT || Json.asBoolean(page.path("fresh"), false);
    Request request = new Request("GET", route, Optional.empty(), isHonoured);
    return PagedKeys.Page.of(ask(request, end), prefix, after);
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
  public Map<String, BudgetUsage> usage(String key, Policy policy) {
    Request request = Generations.select(Budgets.usageRequest(key, policy), keyGeneration());
    return Budgets.usage(
        Responses.echoing(ask(request, Deadline.in(deadline)), "key", key), policy);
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
    Request plain =
        Generations.select(Operation.post("/kms/public-key", body, policy), keyGeneration());
    Request request =
        new Request(
            plain.method(),
            plain.route(),
            plain.body(),
            plain.isHonoured().and(response -> response.path("proof").isObject()));
    ObjectNode published =
        (ObjectNode) Responses.echoing(ask(request, Deadline.in(deadline)), "key", key).deepCopy();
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
  public Grant issueGrant(String name, Grant.Holder holder, List<String> rights, Duration valid) {
    ObjectNode body = Json.object().put("name", name).put("valid_seconds", valid.toSeconds());
    body.set("holder", holder.json());
    rights.forEach(body.putArray("allow")::add);
    JsonNode response =
        ask(Operation.post(Requests.ISSUE, body, Optional.empty()), Deadline.in(deadline));
    String unsigned = Json.asText(response.path("unsigned_token"));
    ObjectNode file = Responses.echoing(response, "name", name).asObject();
    file.remove(List.of("bound", "unsigned_token"));
    file.put(
        "token", unsigned + "." + cluster.sign("NovaKMS:Grant:" + AnswerCheck.sha256(unsigned)));
    try {
      return new Grant(file);
    } catch (IllegalArgumentException e) {
      throw Responses.malformed("grant", e);
    }
  }

  @Override
  public Results batch(List<? extends Operation<?>> operations) {
    return batches.run(
        operations, keyGeneration(), consistency, new Deadline(deadline, isDefaultDeadline));
  }

  private <T> T run(Operation<T> operation) {
    return operation.read(
        cluster.ask(
            operation.with(consistency).newRequest(keyGeneration()),
            new Deadline(deadline, isDefaultDeadline)));
  }

  private JsonNode ask(Request request, Deadline end) {
    return Responses.found(cluster.ask(request, end));
  }
}
