package dev.portolan.api.schema;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.schema.Schema.ArraySchema;
import dev.portolan.api.schema.Schema.ObjectSchema;
import dev.portolan.api.schema.Schema.Scalar;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Checks the schemas of Portolan's kinds against Kubernetes' API conventions. */
final class ApiConventionsTest {
    private static final List<ApiField> FIELDS = ApiField.all();

    @Test
    void onlyTheUsersKindsAreInTheCategory() {
        assertThat(ApiField.kinds())
                .allSatisfy(kind ->
                        assertThat(kind.names().categories())
                                .as(kind.kind())
                                .isEqualTo(
                                        kind.group().equals(ResourceType.INTERNAL_GROUP)
                                                ? List.of()
                                                : List.of("portolan")));
    }

    @Test
    void namesAreCamelCase() {
        assertThat(
                        paths(field ->
                                !field.path()
                                        .matches("[A-Z]\\w+(\\.[a-z][a-zA-Z0-9]*|\\.\\*|\\[])*")))
                .isEmpty();
    }

    @Test
    void specsHaveNoFloats() {
        assertThat(
                        paths(field ->
                                field.path().contains(".spec.")
                                        && field.hasType(Scalar.Type.NUMBER)))
                .isEmpty();
    }

    /** A toleration is Kubernetes' own type, and a DNS record's TTL a number of seconds. */
    @Test
    void durationsHaveOneForm() {
        assertThat(authored(field -> field.name().matches(".*(Seconds|Millis|Minutes)")))
                .allMatch(path -> path.endsWith(".tolerations[].tolerationSeconds"));
        assertThat(
                        authored(field ->
                                field.name()
                                                .matches(
                                                        "(?i).*(timeout|interval|duration|after|period|deadline|ttl|every)")
                                        && !(field.schema() instanceof ArraySchema)
                                        && !(field.schema() instanceof Scalar scalar
                                                && scalar.pattern()
                                                        .filter(pattern ->
                                                                pattern.matcher("1h30m").matches()
                                                                        && !pattern.matcher("PT1H")
                                                                                .matches())
                                                        .isPresent())))
                .containsExactly("GlobalName.spec.ttl");
    }

    @Test
    void connectionsHaveOneForm() {
        assertThat(
                        authored(field ->
                                field.name().matches("(?i)url|secret(Name|Ref)|ca(Cert.*|File)?")))
                .isEmpty();
        assertThat(
                        authored(field ->
                                field.name().equals("caBundle")
                                        && !((Scalar) field.schema()).format().equals("byte")))
                .isEmpty();
    }

    @Test
    void referencesAreObjectsWithAName() {
        assertThat(
                        authored(field ->
                                field.name().endsWith("Ref")
                                        && !(field.schema() instanceof ObjectSchema object
                                                && object.required().contains("name"))))
                .isEmpty();
    }

    /** With these fields, 0 is a limit. */
    @Test
    void zeroNeverMeansUnlimited() {
        Set<String> literal = Set.of("maxRestarts", "maxNodes");
        assertThat(
                        authored(field ->
                                field.name().startsWith("max")
                                        && field.hasType(Scalar.Type.INTEGER)
                                        && !literal.contains(field.name())
                                        && ((Scalar) field.schema())
                                                .minimum()
                                                .filter(minimum -> minimum.signum() > 0)
                                                .isEmpty()))
                .isEmpty();
    }

    @Test
    void aFixedDefaultIsInTheSchemaAndNotOnlyInTheDescription() {
        var namesDefault =
                Pattern.compile(
                        "(Defaults to|default is) [0-9A-Z]\\w*\\.|, the default,|\\(default\\)"
                                + "|If absent:");
        assertThat(
                        authored(field ->
                                field.defaultValue().isEmpty()
                                        && namesDefault.matcher(field.description()).find()))
                .isEmpty();
    }

    @Test
    void conditionsAreKeyedByTypeAndNameTheirGeneration() {
        assertThat(
                        paths(field ->
                                field.name().equals("conditions")
                                        && !(field.schema() instanceof ArraySchema list
                                                && list.keys().equals(List.of("type"))
                                                && ((ObjectSchema) list.items().resolved())
                                                        .fields()
                                                        .containsKey("observedGeneration"))))
                .isEmpty();
    }

    @Test
    void policiesWhoseReferencesCanFailHaveConditions() {
        assertThat(paths(field -> field.name().equals("conditions")))
                .contains(
                        "PlacementPolicy.status.conditions",
                        "OverridePolicy.status.conditions",
                        "ClusterOverridePolicy.status.conditions",
                        "ReplicationPolicy.status.conditions");
    }

    private static List<String> authored(Predicate<ApiField> matches) {
        return paths(field -> field.isAuthored() && matches.test(field));
    }

    private static List<String> paths(Predicate<ApiField> matches) {
        return FIELDS.stream().filter(matches).map(ApiField::path).distinct().toList();
    }
}
