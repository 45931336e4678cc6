<script setup lang="ts">
/** How often members are polled, and how much history is kept. */
import { computed } from 'vue'
import { isHistorySize, isPollIntervalAuto, pollSettings } from '#contract/system'
import { useSystem } from '../../composables'
import { Field, NumberInput, Panel, Switch } from '../../ui'
import DeclaredNote from '../../components/config/DeclaredNote.vue'
import { tr } from '../../ui/i18n'
import TextSetting from './TextSetting.vue'
import { useSettings } from './useSettings'

const system = useSystem()
const { set, setting, isDeclared } = useSettings()
const retention = setting('retentionDays')
const historySize = setting('historySize')
const poll = setting('pollIntervalMs')
const isAuto = computed({
  get: () => isPollIntervalAuto(system.settings),
  set: (isOn) => void set(pollSettings(isOn ? 'auto' : system.settings.pollIntervalMs)),
})
</script>

<template>
  <Panel :heading="tr`History`">
    <div class="q-fields">
      <Field
        inline
        :label="tr`History retention`"
        :hint="tr`Older samples, events and changes are deleted. After a day, metrics have a resolution of one minute.`"
        ><NumberInput
          v-model="retention"
          :disabled="isDeclared('retentionDays')"
          class="number"
          :min="1"
          :max="730"
          :unit="tr`days`"
          time-unit="d"
      /></Field>
      <Field
        inline
        :label="tr`Automatic interval`"
        :hint="tr`Polls every 500 ms, or every 2 s for a healthy cluster that is not being viewed or followed.`"
        ><Switch v-model="isAuto" :disabled="isDeclared('pollIntervalMs')"
      /></Field>
      <Field inline :label="tr`Poll interval`" :hint="tr`Each member is polled at its own endpoint at this interval.`"
        ><NumberInput
          v-model="poll"
          :disabled="isDeclared('pollIntervalMs')"
          class="number"
          :min="200"
          :max="60000"
          :step="100"
          :unit="tr`ms`"
          time-unit="ms"
      /></Field>
      <TextSetting
        v-model="historySize"
        :label="tr`History size limit`"
        :hint="
          tr`For example, 20G. If the history exceeds this size, the oldest metrics are deleted, but never events, alerts or incidents. Leave empty for no limit.`
        "
        :rule="tr`Enter a size of at least 1M, such as 500M or 20G.`"
        :pattern="{ test: isHistorySize }"
        :disabled="isDeclared('historySize')"
      />
      <DeclaredNote v-if="isDeclared('historySize') || isDeclared('retentionDays') || isDeclared('pollIntervalMs')" />
    </div>
  </Panel>
</template>

<style scoped>
.number {
  width: 150px;
}
</style>
