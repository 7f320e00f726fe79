package org.consulkv.spring;

import org.consulkv.spring.portable.MigratedSettingsCases;
import org.consulkv.testkit.tier.ProcessTier;

/// Runs the cases on Spring Boot 4.
@ProcessTier
class MigratedSettingsTest extends MigratedSettingsCases {}
