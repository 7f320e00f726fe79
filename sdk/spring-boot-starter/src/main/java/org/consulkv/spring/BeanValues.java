package org.consulkv.spring;

import java.beans.PropertyDescriptor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.InvalidPropertyException;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/// The values that some properties of mutable beans had before a change.
///
/// Binding the former configuration again does not undo a change that has added a property: Spring
/// Cloud resets such a property only if the bean has a default constructor.
///
/// Threading: confined to one thread at a time.
final class BeanValues {
  private final List<Runnable> restorations = new ArrayList<>();

  /// Records the current value of a property, if the bean has a getter for it.
  ///
  /// @param name relative to the bean
  void record(Object bean, ConfigurationPropertyName name) {
    BeanWrapper wrapper = PropertyAccessorFactory.forBeanPropertyAccess(bean);
    Stream.of(wrapper.getPropertyDescriptors())
        .filter(property -> property.getReadMethod() != null)
        .map(PropertyDescriptor::getName)
        .filter(property -> ConfigurationPropertyName.adapt(property, '.').equals(name.chop(1)))
        .forEach(property -> record(wrapper, property, name.subName(1)));
  }

  private void record(BeanWrapper bean, String property, ConfigurationPropertyName rest) {
    Object value;
    try {
      value = bean.getPropertyValue(property);
    } catch (InvalidPropertyException withoutValue) {
      return; // some getters throw until the property is set
    }
    if (bean.isWritableProperty(property)) {
      restorations.add(() -> bean.setPropertyValue(property, value));
    }
    // The binder changes these in place.
    if (value instanceof Map<?, ?> map) {
      recordEntries(map);
    } else if (value instanceof Collection<?> collection) {
      recordElements(collection);
    } else if (value != null && !rest.isEmpty() && !BeanUtils.isSimpleProperty(value.getClass())) {
      record(value, rest);
    }
  }

  /// An immutable map is still equal to its copy later, and so is not written.
  private <K, V> void recordEntries(Map<K, V> map) {
    Map<K, V> copy = new LinkedHashMap<>(map);
    restorations.add(() -> {
      if (!copy.equals(map)) {
        map.clear();
        map.putAll(copy);
      }
    });
  }

  private <E> void recordElements(Collection<E> collection) {
    List<E> copy = new ArrayList<>(collection);
    restorations.add(() -> {
      if (!copy.equals(new ArrayList<>(collection))) {
        collection.clear();
        collection.addAll(copy);
      }
    });
  }

  /// Gives the beans the recorded values.
  void restore() {
    restorations.forEach(Runnable::run);
  }
}
