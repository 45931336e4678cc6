<script setup lang="ts">
/** Tuning advice, on request: a replay takes the console a moment. Each change opens its plan. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { REBALANCE_EVERY_MS, TUNING_TIMEOUT_MS, type TuningAction } from '../../../../contract/tuning'
import { useConsole, useFailureFormatter, useOperations, useRequest, useTranslation } from '../../composables'
import { useAccess } from '../../composables/system/access'
import { Badge, Button, FailureNotice, Field, Panel, Switch } from '../../ui'
import CommandText from '../operations/CommandText.vue'

const props = defineProps<{ clusterId: string }>()
const { t } = useI18n()
const [client, router, operations, access] = [useConsole(), useRouter(), useOperations(), useAccess()]
const [translate, describeFailure] = [useTranslation(), useFailureFormatter()]
const advising = useRequest((signal) =>
  client.call('tuning.advise', { clusterId: props.clusterId }, { signal, timeoutMs: TUNING_TIMEOUT_MS }),
)
const switching = useRequest((signal, everyMs: number | null) =>
  client.call('tuning.setRebalancing', { clusterId: props.clusterId, everyMs }, { signal }),
)
const tuning = advising.value
const failure = computed(() => advising.failure.value ?? switching.failure.value)

async function setRebalancing(isOn: boolean): Promise<void> {
  const set = await switching.run(isOn ? REBALANCE_EVERY_MS.default : null)
  if (set?.ok && tuning.value) tuning.value = { ...tuning.value, rebalancing: set.value }
}

function openPlan(action: TuningAction): void {
  const params = { clusterId: props.clusterId }
  if (action.kind === 'switchover')
    operations.plan(props.clusterId, 'switchover', { to: action.to, ...(action.group && { group: action.group }) })
  else if (action.kind === 'move')
    void router.push({ name: 'shards', params, query: { slots: action.slots, to: action.to } })
  else void router.push({ name: 'lab', params, query: { 'election-timeout': action.timeoutMs } })
}
</script>

<template>
  <Panel class="tuning" :heading="t('tuning.title')" :note="t('tuning.note')" flush>
    <template #tools>
      <Button size="s" :busy="advising.busy.value" @press="advising.run()">{{ t('tuning.ask') }}</Button>
    </template>
    <FailureNotice v-if="failure" :words="describeFailure(failure)" />
    <ul aria-live="polite">
      <li v-for="{ topic, verdict, text, settings, guidance, action } in tuning?.advice" :key="topic">
        <b>{{ t(`tuning.topics.${topic}`) }}</b>
        <Badge :tone="verdict === 'fine' ? 'ok' : verdict === 'change' ? 'risk' : 'unknown'">{{
          t(`tuning.verdicts.${verdict}`)
        }}</Badge>
        <div class="body">
          <p>{{ translate(text) }}</p>
          <CommandText v-if="settings" :command="settings.join('\n')" can-copy />
          <p v-if="guidance" class="faint">{{ translate(guidance.text) }} {{ guidance.source }}</p>
        </div>
        <Button v-if="action && access.can('operate', clusterId)" size="s" @press="openPlan(action)">{{
          t('tuning.plan')
        }}</Button>
      </li>
      <li v-if="tuning?.rebalancing">
        <Field class="whole" :label="t('tuning.rebalance')" :hint="translate(tuning.rebalancing.text)" inline>
          <Switch
            :model-value="tuning.rebalancing.everyMs !== null"
            :disabled="!access.can('admin', clusterId)"
            @update:model-value="setRebalancing"
          />
        </Field>
      </li>
    </ul>
  </Panel>
</template>

<style scoped>
.tuning {
  flex: none;
}
li {
  display: grid;
  grid-template-columns: 120px 80px 1fr auto;
  align-items: baseline;
  justify-items: start;
  gap: var(--space-2);
  padding: var(--space-2) var(--space-3);
}
b {
  font-weight: var(--weight-medium);
}
.body {
  display: grid;
  gap: var(--space-1);
  overflow-wrap: anywhere;
}
.whole {
  grid-column: 1 / -1;
}
</style>
