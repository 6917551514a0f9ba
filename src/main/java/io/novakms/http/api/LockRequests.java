package io.novakms.http.api;

import io.novakms.audit.AuditEvent.Target;
import io.novakms.crypto.StoredValues;
import io.novakms.grant.Right;
import io.novakms.http.guard.AppRequest;
import io.novakms.http.message.Fields;
import io.novakms.http.message.Json;
import io.novakms.keys.AppLocks;
import io.novakms.keys.KeyLocks;
import io.novakms.keys.KeyLocks.Changed;
import io.novakms.keys.KeyLocks.Lifting;
import io.novakms.keys.KeyRecords;
import io.novakms.keys.KeyUse;
import io.novakms.keys.Manager;
import io.novakms.keys.Revocations;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Plural;
import io.novakms.model.SecretName;
import io.novakms.model.Wallet;
import io.novakms.store.DataRecord;
import io.novakms.sync.lookup.UndecidedException;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Lists, sets and lifts an app's locks for its admins, its owner and the cluster's operators. */
@Dependent
public record LockRequests(KeyLocks locks, AppAdmins admins, AppData data, StoredValues values) {
  /** The longest path with the longest context, and the colon between them. */
  private static final int MAX_NAME_BYTES = 2 * DeriveRequest.MAX_TEXT_BYTES + 1;

  private static final int PAGE = 1_000;

  /** Changes {@code locks}, and reads the app's secrets through {@code data}. */
  @Inject
  public LockRequests {}

  JsonNode list(AppRequest request) {
    request.require(Right.Kind.INSPECT, "");
    int below = KeyScope.generation(request, "below");
    reserve(request);
    ObjectNode response = response(request, locks.read(request.secret(), request.app()));
    if (request.body().has("below")) {
      List<String> names = oldSecrets(request, below);
      request.reserveTexts(names.stream().mapToLong(String::length).sum());
      names.forEach(response.putArray("old_secrets")::add);
    }
    if (request.fields().flag("admins")) {
      Optional<List<String>> named =
          admins
              .named(request.secret(), request.app())
              .map(wallets -> wallets.stream().map(Wallet::address).toList());
      request.reserveTexts(named.toString().length());
      response.set("admins", named.map(Json::tree).orElse(response.nullNode()));
    }
    return response;
  }

  JsonNode disable(AppRequest request) {
    String name = name(request);
    if (name.equals(KeyUse.PROBE_PATH)) {
      throw KmsException.badRequest(
          KeyUse.PROBE_PATH + " is the clients' probe, and cannot be disabled");
    }
    reserve(request);
    // A mistyped id must not look like a stopped key.
    admins.requireActive(request.app());
    return response(
        request, locks.disable(request.secret(), request.app(), manager(request), name));
  }

  JsonNode enable(AppRequest request) {
    String name = name(request);
    Lifting lifting = lifting(request);
    request.audit().detail(lifting.others() ? "the locks of all wallets" : "own lock");
    reserve(request);
    return response(
        request, locks.enable(request.secret(), request.app(), manager(request), name, lifting));
  }

  JsonNode setMinimum(AppRequest request) {
    if (!request.body().has("generation")) {
      throw KmsException.badRequest("'generation' is missing: 0 lifts the minimum");
    }
    int generation = KeyScope.generation(request, "generation");
    Lifting lifting = lifting(request);
    request
        .audit()
        .detail("generation " + generation + (lifting.others() ? ", for all wallets" : ""));
    reserve(request);
    // Lowering the minimum must work whatever is stored.
    if (generation > locks.read(request.secret(), request.app()).minGeneration()) {
      admins.requireActive(request.app());
      requireNoOldSecrets(request, generation);
    }
    return response(
        request,
        locks.setMinimum(request.secret(), request.app(), manager(request), generation, lifting));
  }

  JsonNode lift(AppRequest request) {
    Fields fields = request.fields();
    Lifting lifting = lifting(request);
    if (fields.has("by") == lifting.others()) {
      throw KmsException.badRequest("give either 'by' or 'others'");
    }
    Optional<Wallet> by = fields.has("by") ? Optional.of(wallet(fields)) : Optional.empty();
    request.audit().detail("the locks of " + by.map(Wallet::address).orElse("all other wallets"));
    reserve(request);
    return response(
        request,
        locks.liftAll(request.secret(), request.app(), manager(request), by, lifting.revision()));
  }

  /** Ends all grants of a name, for an instance. */
  JsonNode revoke(AppRequest request) {
    return revoke(request, new Manager(request.wallet(), false));
  }

  private JsonNode revoke(AppRequest request, Manager manager) {
    Fields fields = request.fields();
    String name =
        fields.text("name").equals(Revocations.ALL) ? Revocations.ALL : GrantRequests.name(fields);
    request.audit().target(new Target("grant", name, false));
    reserve(request);
    return response(request, locks.revoke(request.secret(), request.app(), manager, name));
  }

  /** As {@link #revoke}, for a person, who may be able to use the room that admins can't. */
  JsonNode revokeAsPerson(AppRequest request) {
    // A mistyped id must not look like a revoked grant.
    admins.requireActive(request.app());
    return revoke(request, manager(request));
  }

  /** Comes before every change, so that a refusal for lack of room has changed nothing. */
  private static void reserve(AppRequest request) {
    request.reserveTexts(KeyRecords.MAX_BYTES);
    request.reserveWait();
  }

  private void requireNoOldSecrets(AppRequest request, int generation) {
    int count = oldSecrets(request, generation).size();
    if (count > 0) {
      throw new KmsException(
          Kind.CONFLICT,
          "old_secrets",
          ("the app could no longer read " + Plural.of(count, "secret") + " with a policy")
              + (" from before generation " + generation + ": set each again, or delete it.")
              + " 'nova-kms key min-generation' names them. Nothing was changed");
    }
  }

  /** Returns the names of the secrets that are encrypted under a key below {@code generation}. */
  private List<String> oldSecrets(AppRequest request, int generation) {
    List<String> names = new ArrayList<>();
    Optional<String> after = Optional.empty();
    while (true) {
      KeyLists.Keys page = data.lists().secrets(request, after, PAGE);
      if (!page.isComplete()) {
        throw new UndecidedException(
            "this node may lack some of the app's secrets: try again, or try another node");
      }
      data.lists().records(request, page.all()).stream()
          .filter(record -> isOlder(request, record, generation))
          .forEach(record -> names.add(record.key().substring(SecretName.KEY_PREFIX.length())));
      if (page.all().size() < PAGE) {
        return names;
      }
      after = Optional.of(page.all().get(PAGE - 1));
    }
  }

  private boolean isOlder(AppRequest request, DataRecord record, int minimum) {
    return AppValue.policyHeader(request, record, values)
        .filter(header -> header.generation() < minimum)
        .isPresent();
  }

  private static String name(AppRequest request) {
    String name = request.fields().text("name");
    if (name.isEmpty() || name.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES) {
      throw KmsException.badRequest("'name' must have 1 to " + MAX_NAME_BYTES + " bytes in UTF-8");
    }
    request.audit().target(Target.key(name));
    return name;
  }

  private static Lifting lifting(AppRequest request) {
    Fields fields = request.fields();
    if (!fields.has("revision")) {
      throw KmsException.badRequest("'revision' is missing: take it from locks/list");
    }
    return new Lifting(fields.number("revision", 0, 0, Long.MAX_VALUE), fields.flag("others"));
  }

  private static Wallet wallet(Fields fields) {
    return KmsException.parse(
        () -> Wallet.parse(fields.text("by")), "'by' must be a wallet's address");
  }

  private Manager manager(AppRequest request) {
    return admins.manager(request.app(), request.wallet());
  }

  private static ObjectNode response(AppRequest request, Changed changed) {
    ObjectNode response = response(request, changed.locks());
    changed.pending().stream().map(Wallet::address).forEach(response.putArray("pending")::add);
    return response;
  }

  private static ObjectNode response(AppRequest request, AppLocks all) {
    return all.toJson()
        .put("app_id", request.app().value())
        .put("min_generation", all.minGeneration())
        .put("latest_generation", request.secret().generation());
  }
}
