package org.consulkv.state.acl;

import java.util.function.UnaryOperator;

/// Grants roles or identities to the tokens of logins that match the selector.
///
/// @param selector which identities it is for, as a filter expression; empty for all
/// @param bindType `service`, `node`, `role`, `policy` or `templated-policy`
/// @param bindName the name of the identity, role or policy; may contain `${…}`, which stands for a
///   claim of the identity
/// @param bindVariable the variable `name` of a templated policy, or empty; may contain `${…}`
public record BindingRule(
    AclId id,
    String description,
    String authMethod,
    String selector,
    String bindType,
    String bindName,
    String bindVariable,
    long createIndex,
    long modifyIndex)
    implements AclEntry {

  /// The same rule with another id.
  public BindingRule withId(AclId other) {
    return new BindingRule(
        other,
        description,
        authMethod,
        selector,
        bindType,
        bindName,
        bindVariable,
        createIndex,
        modifyIndex);
  }

  /// The same rule with the claims of an identity in its name and its variable.
  public BindingRule interpolated(UnaryOperator<String> interpolate) {
    return new BindingRule(
        id,
        description,
        authMethod,
        selector,
        bindType,
        interpolate.apply(bindName),
        interpolate.apply(bindVariable),
        createIndex,
        modifyIndex);
  }

  @Override
  public BindingRule withIndexes(long created, long modified) {
    return new BindingRule(
        id, description, authMethod, selector, bindType, bindName, bindVariable, created, modified);
  }
}
