package org.consulkv.mesh.configentry;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.base.text.Choices;
import org.consulkv.base.text.ErrorList;
import org.consulkv.base.text.GoDuration;
import org.consulkv.mesh.configentry.FieldType.Field;
import org.consulkv.mesh.configentry.FieldType.ListOf;
import org.consulkv.mesh.configentry.FieldType.MapOf;
import org.consulkv.mesh.configentry.FieldType.Scalar;
import org.consulkv.mesh.configentry.FieldType.Struct;
import org.consulkv.net.Ascii;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Absent;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Flag;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Numeric;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.jspecify.annotations.Nullable;

/// Brings an entry into the form in which it is stored: names as documented, scalars in the field's
/// type, zero values left out unless readers always see the field.
///
/// Names are compared without case and underscores. Scalars of another type are converted, as
/// Consul does (`"Port": "80"`). All problems of an entry are reported together.
///
/// Threading: confined to one call.
final class ConfigEntryNormalizer {
  /// Nesting of fields whose content is not described by the kind.
  private static final int MAX_DEPTH = 32;

  /// Fields that clients send back after reading, and those of another edition while they name its
  /// default.
  private static final Set<String> INDEXES = Set.of("createindex", "modifyindex", "hash");

  private static final Set<String> FOREIGN = Set.of("namespace", "partition");

  /// Fields of excluded features, which are accepted while they are empty.
  private static final Set<String> EXCLUDED =
      Set.of(
          "peer",
          "peering",
          "samenessgroup",
          "jwt",
          "ratelimits",
          "prioritizebylocality",
          "failoverpolicy");

  /// Each problem repeats the names on its path.
  private static final int MAX_LISTED_PROBLEMS = 100;

  private static final int MAX_SHOWN_NAME = 256;

  /// The names of the fields of all kinds, as they are compared.
  private static final Map<String, String> PLAIN_NAMES = new ConcurrentHashMap<>();

  private final List<String> problems = new ArrayList<>();
  private int problemCount;

  /// The problems, in the form that clients know; empty if there is none.
  String problems() {
    return problems.isEmpty() ? "" : ErrorList.text(problemCount, problems);
  }

  private void report(String problem) {
    if (++problemCount <= MAX_LISTED_PROBLEMS) {
      problems.add(problem);
    }
  }

  Fields normalize(Struct struct, Fields given) {
    return struct(struct, given, "");
  }

  private Fields struct(Struct struct, Fields given, String path) {
    Map<String, ConfigValue> byName = new HashMap<>();
    given.fields().forEach((name, value) -> byName.put(plain(name), value));
    Map<String, ConfigValue> result = new LinkedHashMap<>();
    for (Field field : struct.fields()) {
      ConfigValue value = byName.get(plain(field));
      ConfigValue converted =
          value == null || value instanceof Absent
              ? null
              : convert(field.type(), value, path + field.name());
      if (converted == null
          || (field.zero() != FieldType.Zero.KEPT && isZero(field.type(), converted))) {
        converted = field.isAlwaysStored() ? zero(field.type()) : null;
      }
      if (converted != null) {
        result.put(field.name(), converted);
      }
    }
    reportUnknown(struct, given, path);
    return new Fields(result);
  }

  private void reportUnknown(Struct struct, Fields given, String path) {
    given
        .fields()
        .forEach((name, value) -> {
          String plain = plain(name);
          boolean known =
              struct.fields().stream().anyMatch(field -> plain(field).equals(plain))
                  || (path.isEmpty() && INDEXES.contains(plain))
                  || (FOREIGN.contains(plain) && isDefault(value));
          if (!known && EXCLUDED.contains(plain)) {
            if (!ConfigStructs.isZero(value)) {
              report(
                  "invalid config key \""
                      + path
                      + name
                      + "\"; it configures a feature that consul-kv excludes");
            }
          } else if (!known) {
            String hint =
                Choices.nearest(name, struct.fields().stream().map(Field::name).toList())
                    .map(field -> "; did you mean \"" + field + "\"?")
                    .orElse("");
            report("invalid config key \"" + path + name + "\"" + hint);
          }
        });
  }

  private static boolean isDefault(ConfigValue value) {
    return value instanceof Absent
        || (value instanceof Text text && (text.text().isEmpty() || text.text().equals("default")));
  }

  private static String plain(Field field) {
    return PLAIN_NAMES.computeIfAbsent(field.name(), ConfigEntryNormalizer::plain);
  }

  private static String plain(String name) {
    return Ascii.lower(name.replace("_", ""));
  }

  /// The value in the type; null if it cannot be converted, which is reported.
  private @Nullable ConfigValue convert(FieldType type, ConfigValue value, String path) {
    return switch (type) {
      case Scalar scalar -> scalar(scalar, value, path);
      case Struct struct -> {
        // HCL files have blocks as lists
        ConfigValue one =
            value instanceof Items list && list.items().size() == 1
                ? list.items().getFirst()
                : value;
        yield one instanceof Fields fields
            ? struct(struct, fields, path + ".")
            : mismatch(path, "an object", value);
      }
      case ListOf list -> {
        List<ConfigValue> given = value instanceof Items items ? items.items() : List.of(value);
        List<ConfigValue> elements = new ArrayList<>();
        for (int i = 0; i < given.size(); i++) {
          ConfigValue element = convert(list.element(), given.get(i), path + "[" + i + "]");
          if (element != null) {
            elements.add(element);
          }
        }
        yield new Items(elements);
      }
      case MapOf map -> {
        if (!(value instanceof Fields given)) {
          yield mismatch(path, "an object", value);
        }
        Map<String, ConfigValue> entries = new LinkedHashMap<>();
        given
            .fields()
            .forEach((name, each) -> {
              String shown = name.substring(0, Math.min(name.length(), MAX_SHOWN_NAME));
              ConfigValue entry = convert(map.value(), each, path + "[" + shown + "]");
              if (entry != null) {
                entries.put(name, entry);
              }
            });
        yield new Fields(entries);
      }
    };
  }

  private @Nullable ConfigValue scalar(Scalar type, ConfigValue value, String path) {
    return switch (type) {
      case TEXT -> {
        String text = text(value);
        yield text == null ? mismatch(path, "a string", value) : new Text(text);
      }
      case WORD -> {
        String text = text(value);
        yield text == null ? mismatch(path, "a string", value) : new Text(Ascii.lower(text));
      }
      case INTEGER, DECIMAL -> {
        Double number = number(value);
        yield number == null || (type == Scalar.INTEGER && number != Math.rint(number))
            ? mismatch(path, type == Scalar.INTEGER ? "a whole number" : "a number", value)
            : new Numeric(number);
      }
      case FLAG ->
          switch (value) {
            case Flag flag -> flag;
            case Numeric number -> new Flag(number.number() != 0);
            case Text text when Set.of("true", "1", "t").contains(plain(text.text())) ->
                new Flag(true);
            case Text text when Set.of("false", "0", "f", "").contains(plain(text.text())) ->
                new Flag(false);
            default -> mismatch(path, "true or false", value);
          };
      case DURATION, NANOS -> duration(value, path);
      case OPAQUE -> {
        if (!(value instanceof Fields)) {
          yield mismatch(path, "an object", value);
        }
        if (isDeeper(value, MAX_DEPTH)) {
          report("'" + path + "' is nested more than " + MAX_DEPTH + " levels deep");
        }
        yield value;
      }
    };
  }

  private static @Nullable String text(ConfigValue value) {
    return switch (value) {
      case Text text -> text.text();
      case Numeric number when number.number() == Math.rint(number.number()) ->
          String.valueOf((long) number.number());
      case Numeric number -> String.valueOf(number.number());
      case Flag flag -> flag.flag() ? "1" : "0";
      case Absent _ -> "";
      case Items _, Fields _ -> null;
    };
  }

  private static @Nullable Double number(ConfigValue value) {
    return switch (value) {
      case Numeric number -> number.number();
      case Flag flag -> flag.flag() ? 1.0 : 0.0;
      case Text text when text.text().matches("-?[0-9]{1,15}(\\.[0-9]{1,15})?") ->
          Double.valueOf(text.text());
      default -> null;
    };
  }

  /// As text in Go's notation.
  private @Nullable ConfigValue duration(ConfigValue value, String path) {
    if (value instanceof Text text && !text.text().isEmpty()) {
      try {
        return new Text(GoDuration.format(GoDuration.parse(text.text())));
      } catch (IllegalArgumentException e) {
        report("error decoding '" + path + "': " + e.getMessage());
        return null;
      }
    }
    return value instanceof Numeric number
        ? new Text(GoDuration.format(Duration.ofNanos((long) number.number())))
        : mismatch(path, "a duration such as \"10s\"", value);
  }

  private static boolean isDeeper(ConfigValue value, int levels) {
    return switch (value) {
      case Fields map ->
          levels == 0
              || map.fields().values().stream().anyMatch(each -> isDeeper(each, levels - 1));
      case Items list ->
          levels == 0 || list.items().stream().anyMatch(each -> isDeeper(each, levels - 1));
      default -> false;
    };
  }

  private @Nullable ConfigValue mismatch(String path, String expected, ConfigValue value) {
    report("'" + path + "' expected " + expected + ", got " + nameOf(value));
    return null;
  }

  private static String nameOf(ConfigValue value) {
    return switch (value) {
      case Absent _ -> "null";
      case Text _ -> "a string";
      case Numeric _ -> "a number";
      case Flag _ -> "a boolean";
      case Items _ -> "a list";
      case Fields _ -> "an object";
    };
  }

  /// Whether Go omits the value with `omitempty`. It does not omit a nested object that was given.
  private static boolean isZero(FieldType type, ConfigValue value) {
    return switch (value) {
      case Text text -> text.text().isEmpty() || isNoDuration(type, text.text());

      case Fields map -> !(type instanceof Struct) && map.fields().isEmpty();
      case Absent _, Numeric _, Flag _, Items _ -> ConfigStructs.isZero(value);
    };
  }

  private static boolean isNoDuration(FieldType type, String text) {
    return (type == Scalar.DURATION || type == Scalar.NANOS) && text.equals("0s");
  }

  private ConfigValue zero(FieldType type) {
    return switch (type) {
      case Scalar.TEXT, Scalar.WORD, Scalar.DURATION, Scalar.NANOS -> new Text("");
      case Scalar.INTEGER, Scalar.DECIMAL -> new Numeric(0);
      case Scalar.FLAG -> new Flag(false);
      case Scalar.OPAQUE -> new Absent();
      case ListOf _, MapOf _ -> new Absent();
      case Struct struct -> struct(struct, Fields.NONE, "");
    };
  }
}
