package org.consulkv.spring;

import org.consulkv.spring.portable.ConfigImportScenarios;
import org.consulkv.testkit.tier.ProcessTier;

@ProcessTier
class ConfigImportTest extends ConfigImportScenarios {}
