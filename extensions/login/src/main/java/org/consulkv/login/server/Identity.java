package org.consulkv.login.server;

import java.util.List;
import java.util.Map;
import org.consulkv.server.format.filter.Selectors;

/// The verified attributes of a login, to which binding rules can refer.
sealed interface Identity {
  /// The value of a variable in the name of a binding rule; empty if the identity lacks it.
  String variable(String name);

  /// An identity from a JWT.
  ///
  /// @param values the claims of `ClaimMappings` under their new names; without absent ones
  /// @param lists those of `ListClaimMappings`
  record Claims(Map<String, String> values, Map<String, List<String>> lists) implements Identity {
    static final Selectors<Claims> SELECTORS =
        Selectors.<Claims>builder()
            .textMap("value", Claims::values)
            .textListMap("list", Claims::lists)
            .build();

    static final String PREFIX = "value.";

    @Override
    public String variable(String name) {
      return name.startsWith(PREFIX)
          ? values.getOrDefault(name.substring(PREFIX.length()), "")
          : "";
    }
  }

  /// A role or user of AWS IAM.
  ///
  /// @param tags those of `IAMEntityTags`; empty texts for those that the entity lacks
  record AwsEntity(String name, String id, String account, String path, Map<String, String> tags)
      implements Identity {
    static final Selectors<AwsEntity> SELECTORS =
        Selectors.<AwsEntity>builder()
            .text("entity_name", AwsEntity::name)
            .text("entity_id", AwsEntity::id)
            .text("account_id", AwsEntity::account)
            .text("entity_path", AwsEntity::path)
            .textMap("entity_tags", AwsEntity::tags)
            .build();

    static final String TAG_PREFIX = "entity_tags.";

    @Override
    public String variable(String variable) {
      return switch (variable) {
        case "entity_name" -> name;
        case "entity_id" -> id;
        case "account_id" -> account;
        case "entity_path" -> path;
        default ->
            variable.startsWith(TAG_PREFIX)
                ? tags.getOrDefault(variable.substring(TAG_PREFIX.length()), "")
                : "";
      };
    }
  }

  /// A service account of Kubernetes.
  record ServiceAccount(String namespace, String name, String uid) implements Identity {
    static final Selectors<ServiceAccount> SELECTORS =
        Selectors.<ServiceAccount>builder()
            .object(
                "serviceaccount",
                account -> account,
                Selectors.<ServiceAccount>builder()
                    .text("namespace", ServiceAccount::namespace)
                    .text("name", ServiceAccount::name)
                    .text("uid", ServiceAccount::uid)
                    .build())
            .build();

    static final List<String> VARIABLES =
        List.of("serviceaccount.namespace", "serviceaccount.name", "serviceaccount.uid");

    @Override
    public String variable(String variable) {
      return switch (variable) {
        case "serviceaccount.namespace" -> namespace;
        case "serviceaccount.name" -> name;
        case "serviceaccount.uid" -> uid;
        default -> "";
      };
    }
  }
}
