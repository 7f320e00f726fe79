package org.consulkv.differential;

import java.util.Locale;

/// The deliberate differences between the starter and Spring Cloud Consul. The guide lists them by
/// their [#id], and [DifferenceTest] shows each one. Any other difference fails a test.
enum Difference {
  LOCAL_FILES,
  DOCUMENTS,
  FILES_WITH_HYPHEN,
  NO_FILES,
  UTF8_PROPERTIES,
  LIST_SHORTHAND,
  YAML_DATES,
  YAML_EMPTY_MAPPING,
  YAML_WITHOUT_MAPPING,
  MAP_ORDER,
  INSTANCE_ID,
  DEFAULT_ADDRESS,
  DEFAULT_CHECK,
  SECURE_METADATA,
  MANAGEMENT_SERVICE,
  CHECK_PORT,
  HEALTHY_INSTANCES,
  WEIGHT_METADATA;

  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  @Override
  public String toString() {
    return id();
  }
}
