<script setup lang="ts">
/** Edits the alert rules of a cluster, or the defaults of all clusters of this console or of a site. */
import { computed, ref } from 'vue'
import { Undo2 } from 'lucide-vue-next'
import { raisesAlert } from '#contract/engines'
import { RULE_SET_NAMES, type AlertRule } from '#contract/health'
import { allClustersBeside, siteOf } from '#contract/sites'
import { sharedRule } from '#core/observe'
import { useAccess, useClusters, useEngines, useFailureFormatter, useQueryValue, useTime } from '../../composables'
import DeclaredBadge from '../../components/config/DeclaredBadge.vue'
import { useDeclaredNote } from '../../components/config/useDeclaredNote'
import {
  Badge,
  Button,
  DataTable,
  EmptyState,
  FailureNotice,
  IconButton,
  LoadingState,
  NumberInput,
  Panel,
  Select,
  Switch,
  TextInput,
} from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import ClusterFilter from './ClusterFilter.vue'
import { RULE_COLUMN_LABELS, RULE_HINTS, RULE_SET_LABELS, RULE_SEVERITY_LABELS } from './labels'
import LimitInput from './LimitInput.vue'
import { hasWords } from './search'
import { useRules } from './useRules'
import { useRuleLabels } from './useRuleLabels'

const clusters = useClusters()
const access = useAccess()
const ruleLabels = useRuleLabels()
const [time, describeFailure] = [useTime(), useFailureFormatter()]
const DURATION_SECONDS_MAX = 24 * 3600
/** A row has five controls, and all engines together have hundreds of rules. */
const PAGE_ROWS = 25
const DURATIONS = ['pendingForMs', 'resolveAfterMs'] as const

const clusterId = useQueryValue('cluster')
const isForAll = computed(() => clusterId.value === (allClustersBeside(clusterId.value) ?? ''))
const { rules, set, failure, change, reset, useSet } = useRules(() => clusterId.value || null)
const [search, rowsMax] = [ref(''), ref<number>(PAGE_ROWS)]
const engines = useEngines()
const severityOf = (code: string): keyof typeof RULE_SEVERITY_LABELS =>
  (
    sharedRule(code) ??
    engines.value.flatMap((each) => each.rules.filter(raisesAlert)).find((each) => each.code === code)
  )?.severity ?? 'warning'
/** Several engines have rules of the same title. */
function titleOf(code: string): string {
  const engine = isForAll.value && engines.value.find(({ id }) => code.startsWith(`${id}.`))
  return engine ? `${engine.name}: ${ruleLabels.title(code)}` : ruleLabels.title(code)
}
const shown = computed(() =>
  rules.value?.filter(({ code }) =>
    hasWords(search.value, [
      code,
      titleOf(code),
      ruleLabels.hint(code),
      labelIn(RULE_SEVERITY_LABELS, severityOf(code)),
    ]),
  ),
)
const sets = computed(() =>
  (['none', ...RULE_SET_NAMES] as const).map((value) => ({ value, text: labelIn(RULE_SET_LABELS, value) })),
)
const isAllowed = computed(() => {
  if (!isForAll.value) return access.can('admin', clusterId.value)
  // The role at a site comes with each of its clusters.
  const beside = clusters.list?.find(({ id }) => siteOf(id) === siteOf(clusterId.value))
  return access.canAllBeside('admin', beside?.id ?? '')
})
const disabled = computed(() => !time.isLive || !isAllowed.value)

const isDeclared = computed(() => !isForAll.value && clusters.isDeclared(clusterId.value))
const declaredNote = useDeclaredNote()
const isLocked = (rule: AlertRule): boolean => disabled.value || rule.isDeclared === true

/** The condition takes the width that the controls leave. */
const columns = computed(() => [
  { id: 'condition', text: tr`Condition`, isHeader: true, width: '100%' },
  ...(['enabled', ...DURATIONS, 'notify'] as const).map((id) => ({ id, text: labelIn(RULE_COLUMN_LABELS, id) })),
])
const labelOf = ({ code }: AlertRule, column: keyof typeof RULE_COLUMN_LABELS): string =>
  `${ruleLabels.title(code)}: ${labelIn(RULE_COLUMN_LABELS, column)}`
</script>

<template>
  <div class="q-page">
    <Panel :heading="tr`Rules`">
      <template #tools
        ><div class="q-toolbar">
          <ClusterFilter v-model="clusterId" with-sites />
          <TextInput v-model="search" type="search" :label="tr`Search rules`" :placeholder="tr`Search rules`" /></div
      ></template>
      <div class="sets">
        <Select
          v-if="!isForAll"
          :model-value="set ?? 'none'"
          :label="tr`Preset`"
          :options="sets"
          :disabled="disabled || isDeclared"
          @update:model-value="useSet(clusterId, $event === 'none' ? null : $event)"
        />
        <DeclaredBadge v-if="isDeclared" />
        <small v-if="!isAllowed">{{ tr`Only an admin can change this.` }}</small>
        <small v-else-if="isDeclared">{{ declaredNote }}</small>
        <small v-else>{{
          disabled
            ? tr`These are the current rules. Return to the live view to change them.`
            : isForAll
              ? tr`These are the default rules. A cluster’s preset and overrides take precedence.`
              : labelIn(RULE_HINTS, set ?? 'none')
        }}</small>
      </div>
      <FailureNotice v-if="failure" :words="describeFailure(failure)" :title="tr`Could not load the rules`" />
      <LoadingState v-else-if="rules === null" />
      <EmptyState v-else-if="shown?.length === 0" :title="tr`Nothing matches the filters`" />
      <div v-else class="scroll">
        <DataTable
          :label="tr`Rules`"
          :rows="shown?.slice(0, rowsMax) ?? []"
          :columns="columns"
          :row-key="({ code }) => code"
        >
          <template #cell-condition="{ row: rule }"
            ><div class="condition" :class="{ off: !rule.enabled }">
              {{ titleOf(rule.code) }} <Badge>{{ labelIn(RULE_SEVERITY_LABELS, severityOf(rule.code)) }}</Badge
              ><small
                >{{ ruleLabels.hint(rule.code) }}
                <template v-if="rule.source && rule.source !== 'Quorate'">{{
                  tr`Source: ${rule.source}.`
                }}</template></small
              >
              <div v-if="rule.limit" class="q-row limit">
                <small aria-hidden="true">{{ tr`Threshold` }}</small>
                <LimitInput
                  :limit="rule.limit"
                  :label="labelOf(rule, 'limit')"
                  :disabled="isLocked(rule)"
                  @set="change(rule.code, { limit: $event })"
                />
              </div></div
          ></template>
          <template #cell-enabled="{ row: rule }">
            <Switch
              :model-value="rule.enabled"
              :label="labelOf(rule, 'enabled')"
              :disabled="isLocked(rule)"
              @update:model-value="change(rule.code, { enabled: $event })"
            />
          </template>
          <template v-for="field of DURATIONS" :key="field" #[`cell-${field}`]="{ row: rule }"
            ><div class="duration">
              <NumberInput
                :model-value="rule[field] / 1000"
                :label="labelOf(rule, field)"
                :min="0"
                :max="DURATION_SECONDS_MAX"
                :unit="tr`s`"
                time-unit="s"
                :disabled="isLocked(rule)"
                @update:model-value="change(rule.code, { [field]: Math.round($event * 1000) })"
              /></div
          ></template>
          <template #cell-notify="{ row: rule }"
            ><div class="notify">
              <Switch
                :model-value="rule.notify"
                :label="labelOf(rule, 'notify')"
                :disabled="isLocked(rule)"
                @update:model-value="change(rule.code, { notify: $event })"
              />

              <DeclaredBadge v-if="rule.isDeclared && !isDeclared" />
              <IconButton
                v-else-if="rule.isChanged && !isDeclared"
                size="s"
                :label="labelOf(rule, 'reset')"
                :disabled="isLocked(rule)"
                @press="reset(rule.code)"
                ><Undo2 :size="14" aria-hidden="true"
              /></IconButton></div></template
        ></DataTable>
        <Button v-if="shown && shown.length > rowsMax" size="s" @press="rowsMax += PAGE_ROWS">{{
          tr`Show more`
        }}</Button>
      </div>
    </Panel>
  </div>
</template>

<style scoped>
.sets {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-1) var(--space-3);
  min-height: 28px;
  margin-bottom: var(--space-2);
}
.scroll {
  position: relative;
}
.condition {
  min-width: 110px;
  overflow-wrap: anywhere;
  font-weight: var(--weight-medium);
}
.condition small {
  display: block;
}
.limit {
  margin-block: var(--space-1);
}
.limit > :last-child {
  width: 168px;
}
.duration > * {
  width: 120px;
}
.notify {
  display: flex;
  align-items: center;
  gap: var(--space-2);
  min-width: 64px;
}
.off {
  color: var(--text-3);
}
.scroll :deep(.table :is(th, td)) {
  padding-left: 0;
}
</style>
