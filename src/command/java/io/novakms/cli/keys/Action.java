package io.novakms.cli.keys;

import io.novakms.policy.Constraint;
import io.novakms.policy.ContractCall;
import io.novakms.policy.MessageRule;
import io.novakms.policy.Rule;
import io.novakms.policy.TransactionRule;
import io.novakms.policy.TypedDataRule;
import io.novakms.policy.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A call or a typed message that a rule allows, as a tree that pairs each value's type with its
 * constraint. The explanation and the warnings both read this tree.
 *
 * @param name the name of the function or of the primary struct
 * @param slots its parameters or members
 */
record Action(String name, List<Slot> slots) {
  private static final Constraint ANY = new Constraint.Any();
  private static final int HALF_BYTES = 16;

  /** Returns what {@code rule} allows; empty for a message or a payment without call data. */
  static Optional<Action> of(Rule rule) {
    return switch (rule) {
      case TypedDataRule typed ->
          Optional.of(
              new Action(typed.type().name(), members("", typed.primary(), typed.fields(), false)));
      case TransactionRule transaction -> transaction.call().map(call -> of(call, ""));
      case MessageRule _ -> Optional.empty();
    };
  }

  /** Returns what {@code rule} allows, followed by all calls that are nested in it. */
  static List<Action> allOf(Rule rule) {
    return of(rule).stream().flatMap(Action::withNested).toList();
  }

  /** Returns all slots and their parts, without those of nested calls. */
  Stream<Slot> all() {
    return slots.stream().flatMap(Slot::withParts);
  }

  /** Returns the slots that have one of {@code names}, at any depth. */
  List<Slot> named(Set<String> names) {
    return all().filter(slot -> names.contains(slot.name())).toList();
  }

  /** Returns the first slot with {@code name}, at any depth. */
  Optional<Slot> named(String name) {
    return named(Set.of(name)).stream().findFirst();
  }

  /** Returns whether there is a slot with {@code name}, at any depth. */
  boolean has(String name) {
    return named(name).isPresent();
  }

  /** Returns whether the first slot with {@code name} exists and passes {@code test}. */
  boolean has(String name, Predicate<Slot> test) {
    return named(name).filter(test).isPresent();
  }

  /** Returns the values that the slots with these names list. */
  List<String> listed(String... names) {
    return named(Set.of(names)).stream().flatMap(slot -> slot.listed().stream()).toList();
  }

  /** Returns the calls that this action's own slots encode. */
  Stream<Action> nested() {
    return all().flatMap(slot -> slot.call().stream());
  }

  /** Returns the contracts that get the {@link #nested} calls, if {@code own} get this action. */
  List<String> nestedTargets(List<String> own) {
    // A smart account sends its nested call to the contract in 'to'.
    return has("to") ? listed("to") : own;
  }

  private Stream<Action> withNested() {
    return Stream.concat(Stream.of(this), nested().flatMap(Action::withNested));
  }

  private static Action of(ContractCall call, String suffix) {
    List<ValueType> types = call.function().parameters().components();
    List<String> names = KnownContracts.parameterNames(call.function().text());
    // If there are more names than parameters, they belong to the only parameter's tuple.
    List<String> ofTuple = names.size() > types.size() ? names : List.of();
    List<Slot> slots = new ArrayList<>();
    for (int i = 0; i < types.size(); i++) {
      String name = names.size() == types.size() ? names.get(i) : "";
      String subject = "argument " + (i + 1) + suffix;
      slots.add(slot(subject, name, types.get(i), call.argument(i), ofTuple, false));
    }
    return new Action(call.function().name(), slots);
  }

  /** A free struct or tuple gets one level of parts, because types can be recursive. */
  private static Slot slot(
      String subject,
      String name,
      ValueType type,
      Constraint constraint,
      List<String> tupleNames,
      boolean isInFreeValue) {
    List<Slot> parts = List.of();
    if (type instanceof ValueType.Array array) {
      parts = elements(subject, array, constraint, tupleNames);
    } else if (type instanceof ValueType.Tuple tuple && !isInFreeValue) {
      parts = components(subject, tuple, constraint, tupleNames);
    } else if (type instanceof ValueType.Struct struct && !isInFreeValue) {
      parts = members(" of " + subject, struct, constraint, constraint.equals(ANY));
    } else if (constraint instanceof Constraint.Halves halves) {
      parts = halves(subject, name, halves);
    }
    Optional<Action> call =
        constraint instanceof Constraint.Call nested
            ? Optional.of(of(nested.call(), " of " + nested.call().function().name()))
            : Optional.empty();
    return new Slot(subject, name, type, constraint, parts, call);
  }

  private static List<Slot> halves(String subject, String name, Constraint.Halves halves) {
    ValueType type = new ValueType.Atom("uint128", ValueType.Atom.Kind.UINT, HALF_BYTES);
    List<String> names = KnownContracts.halfNames(name);
    List<Slot> parts = new ArrayList<>();
    for (String which : List.of("the first half", "the last half")) {
      String own = names.get(parts.size());
      String half = which + (own.isEmpty() ? "" : " (" + own + ")") + " of " + subject;
      parts.add(slot(half, own, type, halves.children().get(parts.size()), List.of(), false));
    }
    return parts;
  }

  private static List<Slot> members(
      String suffix, ValueType.Struct type, Constraint constraint, boolean isFree) {
    List<Slot> parts = new ArrayList<>();
    for (String name : type.members().keySet()) {
      Constraint own = constraint instanceof Constraint.Fields f ? f.on(name) : ANY;
      parts.add(
          slot("'" + name + "'" + suffix, name, type.members().get(name), own, List.of(), isFree));
    }
    return parts;
  }

  private static List<Slot> components(
      String subject, ValueType.Tuple type, Constraint constraint, List<String> names) {
    boolean isFree = constraint.equals(ANY);
    List<Slot> parts = new ArrayList<>();
    for (int i = 0; i < type.components().size(); i++) {
      String name = names.isEmpty() ? "" : names.get(i);
      String item = "item " + (i + 1) + (name.isEmpty() ? "" : " (" + name + ")") + " of ";
      Constraint own = isFree ? ANY : constraint.children().get(i);
      parts.add(slot(item + subject, name, type.components().get(i), own, List.of(), isFree));
    }
    return parts;
  }

  private static List<Slot> elements(
      String subject, ValueType.Array type, Constraint constraint, List<String> tupleNames) {
    List<Slot> parts = new ArrayList<>();
    for (Constraint own : constraint.children()) {
      String which =
          constraint instanceof Constraint.Each ? "every element" : "element " + (parts.size() + 1);
      parts.add(slot(which + " of " + subject, "", type.element(), own, tupleNames, false));
    }
    return parts;
  }
}
