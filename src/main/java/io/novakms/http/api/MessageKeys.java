package io.novakms.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.audit.AuditEvent.Target;
import io.novakms.auth.CallerKind;
import io.novakms.crypto.CiphertextHeader;
import io.novakms.crypto.ClientCiphertexts;
import io.novakms.grant.Right;
import io.novakms.http.guard.AppRequest;
import io.novakms.http.message.Fields;
import io.novakms.model.ErasableKeys;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.secret.VerifiedSecret;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Computes the AES key and nonce of one ciphertext of format 2, so that its caller needs neither
 * the derived key nor an erasable key's seed. The node chooses the salt of a new message, so a
 * caller that may only encrypt gets no key of an existing one.
 */
record MessageKeys(AppData data, KeyOperations keys) {
  private static final String SALT = "salt";
  private static final String GENERATION = "generation";
  private static final String ERASABLE_KEY = "erasable_key";
  private static final String NONCE = "nonce";
  private static final int MAX_NONCE_CHARS = 64;
  private static final Pattern SALT_FORM = Pattern.compile("[0-9a-fA-F]{64}");
  private static final int DERIVED_BYTES = 32;
  private static final int MAX_NAME_CHARS = 2_030;

  JsonNode answer(AppRequest request) {
    return data.steps().run(request, begin(request));
  }

  /** Returns the first step of {@link #answer}. */
  DataStep begin(AppRequest request) {
    Fields fields = request.fields();
    Right.Kind kind = fields.has(SALT) ? Right.Kind.DECRYPT : Right.Kind.ENCRYPT;
    request.audit().action("message_key." + kind.word());
    request.require(kind, "");
    Optional<String> erasable = fields.optionalText(ERASABLE_KEY, MAX_NAME_CHARS);
    CiphertextHeader header = header(request, fields, erasable.isPresent());
    // By the echo, two processes that resume from one memory image tell their responses apart.
    ObjectNode echo = JsonNodeFactory.instance.objectNode();
    fields.optionalText(NONCE, MAX_NONCE_CHARS).ifPresent(nonce -> echo.put(NONCE, nonce));
    if (erasable.isEmpty()) {
      return new DataStep.Done(response(request, header, "", new byte[0]).setAll(echo));
    }
    // The event names the erasable key, because that tells whose data was read.
    Target target =
        Target.key(ErasableKeys.PREFIX + erasable.get()).inGeneration(header.generation());
    request.audit().target(target);
    return data.beginConsistentRead(
        request,
        target.name(),
        stored -> {
          ObjectNode response = response(request, header, erasable.get(), seed(stored));
          request.audit().target(target);
          return response.put(ERASABLE_KEY, erasable.get()).setAll(echo);
        });
  }

  private static CiphertextHeader header(AppRequest request, Fields fields, boolean isErasable) {
    VerifiedSecret secret = request.secret();
    int generation = KeyScope.generation(request, GENERATION);
    if (!fields.has(SALT)) {
      // A restored snapshot may repeat its random numbers, but not its callers' proofs.
      byte[] proof = request.header(CallerKind.APP.signatureHeader()).orElse("").getBytes(UTF_8);
      return new CiphertextHeader(
          secret.generation(), isErasable, secret.keys().ciphertexts().newSalt(proof));
    }
    if (!SALT_FORM.matcher(fields.text(SALT)).matches() || !fields.has(GENERATION)) {
      throw KmsException.badRequest(
          "'salt' must have 64 hex digits and come with 'generation', both from the ciphertext");
    }
    return new CiphertextHeader(generation, isErasable, Hex.decode(fields.text(SALT)));
  }

  private static byte[] seed(Optional<AppValue> stored) {
    byte[] value = stored.map(AppValue::plain).orElseThrow(MessageKeys::missing);
    if (ErasableKeys.isErased(value)) {
      throw new KmsException(Kind.CONFLICT, "key_erased", "the erasable key was erased");
    }
    return ErasableKeys.seed(value)
        .orElseThrow(
            () ->
                new KmsException(
                    Kind.CONFLICT,
                    "the erasable key was overwritten with another value: restore it from a backup"));
  }

  private static KmsException missing() {
    return new KmsException(
        Kind.CONFLICT,
        "key_missing",
        "there is no such erasable key: check its name, and whether the cluster has lost data");
  }

  private ObjectNode response(
      AppRequest request, CiphertextHeader header, String name, byte[] seed) {
    ObjectNode scope = JsonNodeFactory.instance.objectNode().setAll((ObjectNode) request.body());
    ClientCiphertexts ciphertexts = request.secret().keys().ciphertexts();
    return keys.derive(
        request.withBody(scope.put(GENERATION, header.generation())),
        new DeriveRequest(header.path(), "", DERIVED_BYTES),
        derived -> {
          byte[] input =
              ByteBuffer.allocate(derived.length + seed.length).put(derived).put(seed).array();
          byte[] key = ciphertexts.keyAndNonce(input, name, header);
          Arrays.fill(input, (byte) 0);
          return request
              .response()
              .put(SALT, Hex.encode(header.salt()))
              .put("key", Base64.getEncoder().encodeToString(key));
        });
  }
}
