package io.novakms.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import io.novakms.crypto.JsonMappers;
import org.junit.jupiter.api.Test;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Uses of Jackson that compile, but are unsafe for another party's JSON. */
class JsonUseTest {
  @Test
  void everyParserComesFromJsonMappers() {
    noClasses()
        .that()
        .doNotBelongToAnyOf(JsonMappers.class)
        .should()
        .accessTargetWhere(describe("a mapper or a factory is created", JsonUseTest::createsParser))
        .check(Product.WITH_COMMAND);
  }

  @Test
  void everyAccessorOfATreeNamesItsDefault() {
    noClasses()
        .should()
        .accessTargetWhere(describe("an accessor has no default", JsonUseTest::lacksDefault))
        .orShould()
        .callMethodWhere(
            describe("values are coerced", call -> call.getName().equals("findValuesAsString")))
        .because("it throws for a field of another type, and quotes the value, which may be secret")
        .check(Product.WITH_COMMAND);
  }

  private static boolean createsParser(JavaAccess<?> access) {
    AccessTarget target = access.getTarget();
    return (target.getOwner().isAssignableTo(ObjectMapper.class)
            || target.getOwner().isAssignableTo(TokenStreamFactory.class))
        && target.getName().matches("<init>|builder.*|shared");
  }

  private static boolean lacksDefault(JavaAccess<?> access) {
    return access.getTarget() instanceof CodeUnitAccessTarget target
        && target.getOwner().isAssignableTo(JsonNode.class)
        && target.getRawParameterTypes().isEmpty()
        && target
            .getName()
            .matches(
                "(string|boolean|int|long|double|bigInteger)Value"
                    + "|as(String|Boolean|Int|Long|Double)");
  }
}
