package io.novakms.client;

import io.novakms.client.NovaKmsException.InvalidCiphertext;
import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.Requests.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Encrypts or decrypts the rows of one call. It fetches their keys in batches, and reads each
 * erasable key once. Each returned supplier gives a row's result or throws. Not thread-safe.
 */
final class MessageCipher {
  private final Batches batches;
  private final LatestKeys latest;
  private final Optional<Policy> policy;
  private final Optional<String> defaultErasableKey;
  private final Duration deadline;
  private final Map<String, Optional<Value>> stored = new HashMap<>();

  MessageCipher(
      Batches batches,
      LatestKeys latest,
      Optional<Policy> policy,
      Optional<String> defaultErasableKey,
      Duration deadline) {
    this.batches = batches;
    this.latest = latest;
    this.policy = policy;
    this.defaultErasableKey = defaultErasableKey;
    this.deadline = deadline;
  }

  /** Encrypts one page in the {@code chosen} generation, or else in the latest one. */
  List<Supplier<byte[]>> encrypt(List<Row> rows, OptionalInt chosen) {
    return encrypt(rows, chosen, Deadline.in(deadline));
  }

  private List<Supplier<byte[]>> encrypt(List<Row> rows, OptionalInt chosen, Deadline end) {
    List<KeyInputs> inputs = rows.stream().map(row -> KeyInputs.of(row, erasableKey(row))).toList();
    if (batches.isHolder()) {
      Page page = new Page();
      for (int i = 0; i < rows.size(); i++) {
        page.add(MessageKeys.encryption(rows.get(i), inputs.get(i), chosen, policy, latest));
      }
      return page.fetch(end).outputs;
    }
    IntFunction<Page> fetch =
        generation -> {
          Page page = new Page();
          for (int i = 0; i < rows.size(); i++) {
            page.addPlaintext(rows.get(i), inputs.get(i), generation);
          }
          return page.fetch(end);
        };
    if (chosen.isEmpty()) {
      return latest.derive(fetch, Page::responses, end).outputs;
    }
    Page page = fetch.apply(chosen.getAsInt());
    // All rows have one generation, so its refusal belongs to none of them.
    page.responses();
    return page.outputs;
  }

  /** Decrypts each row of one page with the format and the generation that it names. */
  List<Supplier<byte[]>> decrypt(List<Row> rows, int minGeneration) {
    return fetchOldKeys(rows, minGeneration, Deadline.in(deadline)).outputs;
  }

  private Page fetchOldKeys(List<Row> rows, int minGeneration, Deadline end) {
    Page page = new Page();
    for (Row row : rows) {
      try {
        page.addCiphertext(row, Ciphertexts.inputs(row.data(), erasableKey(row), minGeneration));
      } catch (InvalidCiphertext e) {
        page.outputs.add(failing(e));
      }
    }
    return page.fetch(end);
  }

  /** Moves each row to the {@code chosen} generation, or else to the latest, unless it is there. */
  List<Supplier<byte[]>> reencrypt(List<Row> rows, int minGeneration, OptionalInt chosen) {
    Deadline end = Deadline.in(deadline);
    IntStream generations =
        rows.stream()
            .filter(row -> isWithin(row, 0, Generations.MAX))
            .mapToInt(row -> Ciphertexts.generation(row.data()));
    // The response with a single row's key names the latest generation, which saves asking for it.
    // An erasable key needs a majority, which a current ciphertext does not.
    boolean isPlainRow = rows.size() == 1 && erasableKey(rows.getFirst()).isEmpty();
    Optional<Page> early =
        chosen.isEmpty() && isPlainRow && latest.isStale()
            ? Optional.of(fetchOldKeys(rows, minGeneration, end))
            : Optional.empty();
    List<Outcome> reports = early.map(Page::successes).orElse(List.of());
    int target =
        chosen.orElseGet(
            () -> reports.isEmpty() ? latest.above(generations, end) : latest.note(reports));
    // A generation beyond the latest may be damage, which only decryption shows.
    int newest = chosen.isPresent() ? Generations.MAX : target;
    List<Supplier<byte[]>> outputs = new ArrayList<>();
    Map<Integer, Row> old = new LinkedHashMap<>();
    for (Row row : rows) {
      if (!isWithin(row, Math.max(target, Generations.checked(minGeneration)), newest)) {
        old.put(outputs.size(), row);
      }
      outputs.add(() -> row.data().clone());
    }
    Page oldKeys =
        early.orElseGet(() -> fetchOldKeys(List.copyOf(old.values()), minGeneration, end));
    latest.note(oldKeys.successes());
    Iterator<Supplier<byte[]>> opened = oldKeys.outputs.iterator();
    Map<Integer, Row> plain = new LinkedHashMap<>();
    old.forEach(
        (index, row) -> {
          try {
            plain.put(index, row.withData(opened.next().get()));
          } catch (Refused e) {
            outputs.set(index, failing(e));
          }
        });
    Iterator<Supplier<byte[]>> sealed =
        encrypt(List.copyOf(plain.values()), chosen, end).iterator();
    plain.keySet().forEach(index -> outputs.set(index, sealed.next()));
    return outputs;
  }

  /** Returns whether a row has a valid header of format 2, with a generation in this range. */
  private boolean isWithin(Row row, int oldest, int newest) {
    try {
      return Ciphertexts.inputs(row.data(), erasableKey(row), oldest).format() == 2
          && Ciphertexts.generation(row.data()) <= newest;
    } catch (InvalidCiphertext e) {
      return false;
    }
  }

  private static Supplier<byte[]> failing(NovaKmsException failure) {
    return () -> {
      throw failure;
    };
  }

  private Optional<String> erasableKey(Row row) {
    return row.erasableKey().or(() -> defaultErasableKey);
  }

  private static byte[] inGeneration(Supplier<byte[]> key, int generation) {
    try {
      return key.get();
    } catch (Refused e) {
      if (e.getCause() instanceof NodeException cause && Generations.isUnknown(cause)) {
        throw new InvalidCiphertext(
            ("the ciphertext names generation " + generation + ", which the cluster does not have;")
                + (" it is damaged, or belongs to another cluster (" + e.getMessage() + ")"));
      }
      throw e;
    }
  }

  private record KeyName(String path, int generation) {}

  /** The keys that some rows need. The outputs can be read after {@link #fetch}. */
  private final class Page {
    private final Map<String, Operation<Optional<Value>>> reads = new LinkedHashMap<>();
    private final Map<KeyName, Operation<Outcome>> derivations = new LinkedHashMap<>();
    private final List<Supplier<byte[]>> outputs = new ArrayList<>();
    private final List<Operation<byte[]>> ofHolder = new ArrayList<>();
    private Results results;

    void add(Operation<byte[]> message) {
      ofHolder.add(message);
      outputs.add(() -> results.get(message));
    }

    void addPlaintext(Row row, KeyInputs inputs, int generation) {
      Supplier<byte[]> key = request(inputs, generation);
      outputs.add(
          () ->
              Ciphertexts.encrypt(key.get(), generation, inputs, row.data(), row.associatedData()));
    }

    void addCiphertext(Row row, KeyInputs inputs) {
      int generation = Ciphertexts.generation(row.data());
      if (batches.isHolder()) {
        Operation<byte[]> message = MessageKeys.decryption(row, inputs, policy);
        ofHolder.add(message);
        outputs.add(() -> inGeneration(() -> results.get(message), generation));
        return;
      }
      Supplier<byte[]> key = request(inputs, generation);
      outputs.add(
          () ->
              Ciphertexts.decrypt(
                  inGeneration(key, generation), inputs, row.data(), row.associatedData()));
    }

    Page fetch(Deadline end) {
      List<Operation<?>> operations = new ArrayList<>(reads.values());
      operations.addAll(derivations.values());
      operations.addAll(ofHolder);
      results = batches.run(operations, OptionalInt.empty(), Consistency.DEFAULT, end);
      reads.forEach((name, read) -> stored.put(name, results.get(read)));
      return this;
    }

    List<Outcome> responses() {
      return derivations.values().stream().map(results::get).toList();
    }

    List<Outcome> successes() {
      return derivations.values().stream()
          .filter(derivation -> results.failure(derivation).isEmpty())
          .map(results::get)
          .toList();
    }

    /** Returns the source of a new array with the derived key, followed by any seed. */
    private Supplier<byte[]> request(KeyInputs inputs, int generation) {
      Optional<String> seedName = inputs.erasableKey();
      if (seedName.isPresent() && !stored.containsKey(seedName.get())) {
        reads.computeIfAbsent(seedName.get(), ErasableKeys::readOperation);
      }
      Operation<byte[]> derivation = inputs.derivation(policy).inGeneration(generation);
      Operation<Outcome> response =
          derivations.computeIfAbsent(
              new KeyName(inputs.path(), generation), name -> derivation.unread());
      return () -> {
        byte[] key = derivation.read(results.get(response));
        return seedName
            .map(name -> TeeKeys.concat(key, ErasableKeys.seed(name, stored.get(name))))
            .orElse(key);
      };
    }
  }
}
