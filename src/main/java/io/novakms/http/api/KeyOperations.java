package io.novakms.http.api;

import io.novakms.audit.AuditEvent.Target;
import io.novakms.audit.SignatureFacts;
import io.novakms.auth.AttestedCallers;
import io.novakms.budget.Ledgers;
import io.novakms.budget.Spending;
import io.novakms.crypto.KeyDerivation;
import io.novakms.crypto.SigningKey;
import io.novakms.grant.Right;
import io.novakms.http.api.KeyBudgets.Withheld;
import io.novakms.http.guard.AppRequest;
import io.novakms.http.guard.Work.Unit;
import io.novakms.http.message.Fields;
import io.novakms.http.message.Json;
import io.novakms.keys.KeyUse;
import io.novakms.metrics.NodeMetrics;
import io.novakms.model.Attempt;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.policy.Charge;
import io.novakms.policy.Policy;
import io.novakms.policy.PolicyDeniedException;
import io.novakms.policy.PolicyTime;
import io.novakms.policy.StaleBlockException;
import io.novakms.proof.AppKeyStatement;
import io.novakms.registry.AppCaller;
import io.novakms.registry.ChainFacts;
import io.novakms.signing.EthereumTransaction;
import io.novakms.signing.Signable;
import io.novakms.sync.lookup.UndecidedException;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.math.BigInteger;
import java.time.Clock;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Derives keys, returns public keys and signs for authenticated callers (protocol, sections 3 and
 * 6). Each method reads the request's body, fills in its audit event, and returns the plaintext of
 * the response or throws a {@link KmsException}. Safe for use by many threads.
 */
@Dependent
public class KeyOperations {
  /** The keys and signatures of curves are shorter, and are not reserved individually. */
  private static final int LONG_TEXT = 256;

  private final ChainFacts chain;
  private final Clock clock;
  private final NodeMetrics metrics;
  private final CallerImages images;
  private final KeyBudgets budgets;
  private final KeyGuard guard;
  private final RecentPolicies policies = new RecentPolicies();

  /** Creates the operations of a node that reads {@code chain} and counts in {@code metrics}. */
  @Inject
  public KeyOperations(
      ChainFacts chain,
      AttestedCallers attested,
      Ledgers ledgers,
      KeyGuard guard,
      NodeMetrics metrics,
      Clock clock) {
    this.clock = clock;
    this.guard = guard;
    this.budgets = new KeyBudgets(ledgers, metrics.signatures());
    this.chain = chain;
    this.images = new CallerImages(attested);
    this.metrics = metrics;
  }

  /** The cluster key's signature of an {@link AppKeyStatement}, and its EIP-712 domain. */
  record Proof(BigInteger chainId, String kmsRegistry, String signer, String signature) {}

  /** Returns what verifies the attestations of callers. */
  CallerImages images() {
    return images;
  }

  /** Derives a key of the calling app. */
  public JsonNode derive(AppRequest request) {
    DeriveRequest asked = DeriveRequest.of(request.body());
    request.audit().target(Target.path(asked.path()));
    String name = KeyDerivation.info(asked.path(), asked.context());
    if (asked.path().equals(KeyUse.PROBE_PATH) && asked.context().isEmpty()) {
      request.allowEveryGrant();
    } else {
      request.require(Right.Kind.DERIVE, name);
    }
    ObjectNode response = request.response().put("path", asked.path());
    return derive(
        request,
        asked,
        key ->
            response.put("key", Base64.getEncoder().encodeToString(key)).put("length", key.length));
  }

  /** Derives a key that the caller has a right to, and returns the {@code response} for it. */
  ObjectNode derive(
      AppRequest request, DeriveRequest asked, Function<byte[], ObjectNode> response) {
    Target target = Target.path(asked.path());
    KeyScope scope = KeyScope.of(request, target, Optional.empty(), policies);
    KeyUse use = scope.use(asked);
    guard.check(scope, use);
    images.accept(request);
    scope.policy().ifPresent(policy -> enforce(policy, request.caller()));
    request.reserveTexts(asked.length());
    request.work().add(Unit.BYTE, asked.hashedBytes());
    byte[] key = scope.derive(asked);
    guard.note(use);
    return scope.echoedIn(response.apply(key));
  }

  /**
   * Returns the public half of a signing key of the calling app, and on request its proof and the
   * usage of its budgets.
   */
  public JsonNode publicKey(AppRequest request) {
    return publicKey(request, guard);
  }

  /** As {@link #publicKey}, but a name that an admin tries out does not enter the app's list. */
  JsonNode publicKeyForAdmin(AppRequest request) {
    return publicKey(request, guard.withoutNotes());
  }

  private JsonNode publicKey(AppRequest request, KeyGuard keyGuard) {
    Fields fields = request.fields();
    PublicKeyRequest asked = PublicKeyRequest.of(fields);
    Target target = Target.key(asked.key());
    request.audit().target(target);
    request.require(Right.Kind.SIGN, asked.key());
    KeyScope scope = KeyScope.of(request, target, Optional.of(asked.algorithm()), policies);
    KeyUse use = scope.use(asked.algorithm(), asked.key());
    keyGuard.checkPublicKey(scope, use);
    String publicKey;
    Optional<Wallet> address;
    try (SigningKey key = scope.signingKey(asked.algorithm(), asked.key())) {
      publicKey = Hex.encode(key.publicKey());
      address = key.address();
    }
    reserveIfLong(request, publicKey);
    keyGuard.notePublicKey(scope, use);
    ObjectNode response = request.response().put("key", asked.key());
    response.put("algorithm", asked.algorithm().word()).put("public_key", publicKey);
    address.ifPresent(known -> response.put("address", known.address()));
    scope.echoedIn(response);
    if (scope.policy().isPresent()) {
      request.reserveTexts(Policy.MAX_BYTES);
      response.set("policy", scope.policy().get().json());
    }
    if (fields.flag("usage")) {
      request.work().add(Unit.REQUEST, 1);
      ObjectNode usage = response.putObject("budgets");
      scope
          .policy()
          .map(Policy::budgets)
          .filter(all -> !all.isEmpty())
          .ifPresent(all -> budgets.writeUsage(request, address.orElseThrow(), all, usage));
    }
    if (fields.flag("proof")) {
      // The newest generation signs, because an older one may be known to a thief.
      AppKeyStatement statement = scope.statement(asked, publicKey);
      response.set("proof", Json.tree(prove(statement, request.secret().keys())));
    }
    return response;
  }

  /** Signs with a key of the calling app, if the key's policy and budgets allow it. */
  public JsonNode sign(AppRequest request) {
    int cost = OperationCost.requests(OperationCost.ofSignature(request.body()));
    if (cost > 1) {
      request.countAs(cost);
      metrics.appLoads().addCost(request.app(), cost);
    }
    return signAll(request, List.of(request)).get(0).get();
  }

  /** Signs the {@code operations} of {@code request} in their order. Each fails on its own. */
  List<Attempt<JsonNode>> signAll(AppRequest request, List<AppRequest> operations) {
    return budgets.release(
        request, operations.stream().map(one -> Attempt.of(() -> signWithheld(one))).toList());
  }

  private Withheld signWithheld(AppRequest request) {
    // Before the rest is checked, so that the event of a refusal names the key.
    Target target = Target.key(request.fields().key("key"));
    request.audit().target(target);
    request.require(Right.Kind.SIGN, target.name());
    SignRequest asked = SignRequest.of(request.body());
    request.audit().action("sign." + asked.kind().word());
    KeyScope scope = KeyScope.of(request, target, Optional.of(asked.algorithm()), policies);
    KeyUse use = scope.use(asked.algorithm(), asked.key());
    guard.check(scope, use);
    images.accept(request);
    Signable signable = asked.signable(request.work());
    ObjectNode signed;
    Optional<Spending> spending;
    try (SigningKey key = scope.signingKey(asked.algorithm(), asked.key())) {
      spending =
          scope
              .policy()
              .map(policy -> enforce(policy, request, signable, key))
              .filter(charges -> !charges.isEmpty())
              .map(charges -> Spending.of(key.address().orElseThrow(), signable, charges));
      if (signable instanceof EthereumTransaction transaction) {
        transaction.from().ifPresent(from -> requireSender(from, key));
        // The response holds the transaction in hex.
        request.reserveTexts(2L * transaction.length());
      }
      signed = asked.response(request, signable, signable.signWith(key));
      reserveIfLong(request, signed.path("signature").asString(""));
      request.audit().signed(() -> facts(signed, key.address(), scope.policy()));
    }
    guard.note(use);
    return new Withheld(request, asked, scope.echoedIn(signed), spending);
  }

  /** Returns what the audit log may say about a signature. */
  private static SignatureFacts facts(
      JsonNode signed, Optional<Wallet> signer, Optional<Policy> policy) {
    return new SignatureFacts(
        signed.path("digest").stringValueOpt(),
        signed.path("transaction_hash").stringValueOpt(),
        signer.map(Wallet::address),
        policy.map(given -> given.hash().toString()));
  }

  private static void reserveIfLong(AppRequest request, String text) {
    if (text.length() > LONG_TEXT) {
      request.reserveTexts(text.length());
    }
  }

  /** Checks that the caller may use a key that has {@code policy}. */
  private void enforce(Policy policy, AppCaller caller) {
    try {
      if (policy.callers().isPresent()) {
        policy.checkCaller(
            caller.version().orElseThrow(KeyOperations::unknownVersion), chain.newestBlockTime());
      }
      images.check(policy, caller);
    } catch (PolicyDeniedException e) {
      throw counted(e);
    }
  }

  /** Checks that the caller may sign {@code signable} with {@code key}, and returns the charges. */
  private List<Charge> enforce(
      Policy policy, AppRequest request, Signable signable, SigningKey key) {
    enforce(policy, request.caller());
    try {
      PolicyTime time = new PolicyTime(chain.newestBlockTime(), clock.instant());
      return policy.checkSignable(
          signable,
          () -> key.address().orElseThrow(),
          time,
          comparisons -> request.work().add(Unit.COMPARISON, comparisons));
    } catch (StaleBlockException e) {
      throw new UndecidedException(e.getMessage());
    } catch (PolicyDeniedException e) {
      throw counted(e);
    }
  }

  private PolicyDeniedException counted(PolicyDeniedException denial) {
    metrics.signatures().countDenial(denial.part());
    return denial;
  }

  private Proof prove(AppKeyStatement statement, KeyDerivation keys) {
    BigInteger chainId = chain.chainId();
    try (SigningKey key = keys.clusterKey()) {
      return new Proof(
          chainId,
          chain.kmsRegistry().address(),
          key.address().orElseThrow().address(),
          Hex.encodePrefixed(key.sign(statement.digest(chainId, chain.kmsRegistry()))));
    }
  }

  private static KmsException unknownVersion() {
    return KmsException.unavailable("the caller's version is not known to this node");
  }

  private static void requireSender(Wallet from, SigningKey key) {
    if (!key.address().orElseThrow().equals(from)) {
      // Error messages also travel outside the envelope, so the key's address stays out of them.
      throw KmsException.badRequest("'transaction.from' is not this key's address");
    }
  }
}
