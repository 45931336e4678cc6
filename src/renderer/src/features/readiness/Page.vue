<script setup lang="ts">
/** What the next failover would do, and what can be done before something fails. */
import { computed, defineAsyncComponent, ref, watch } from 'vue'
import { personOf } from '#contract/approvals'
import { useRouter } from 'vue-router'
import { ShieldCheck } from 'lucide-vue-next'
import { isFinding, type OutlookItem } from '#contract/outlook'
import { HOST_ACCESS_GRANT, CHECK_TIMEOUT_MS, type ReviewedFinding } from '#contract/readiness'
import { REBALANCE_EVERY_MS, TUNING_TIMEOUT_MS, type TuningAction } from '#contract/tuning'
import { textOf } from '#core/base'
import BackupsCard from '../../components/backups/BackupsCard.vue'
import HostAccessButton from '../../components/hosts/HostAccessButton.vue'
import CommandText from '../../components/operations/CommandText.vue'
import {
  useAccess,
  useConsole,
  useFailureFormatter,
  useMessageFormatter,
  useOperations,
  useRequest,
  useTime,
} from '../../composables'
import { useReadinessSummaries } from '../../composables/readiness/summaries'
import { AgeText, Button, EmptyState, FailureNotice, Field, LoadingState, Panel, Switch } from '../../ui'
import { findLabel, labelIn, tr, translate } from '../../ui/i18n'
import Finding from './Finding.vue'
import FindingDetails from './FindingDetails.vue'
import { READINESS_AREA_LABELS, READINESS_FIX_LABELS } from './labels'
import LoginNotice from './LoginNotice.vue'
import NextFailover from './NextFailover.vue'

const props = defineProps<{ clusterId: string }>()
const OutlookChart = defineAsyncComponent(() => import('../../components/outlook/OutlookChart.vue'))
const READ_EVERY_MS = 10_000
const [client, router, operations, access, time] = [useConsole(), useRouter(), useOperations(), useAccess(), useTime()]
const [formatMessage, describeFailure] = [useMessageFormatter(), useFailureFormatter()]
const params = { clusterId: props.clusterId }

const summaries = useReadinessSummaries()
const checking = useRequest((signal, isFresh: boolean) =>
  client.call('readiness.get', { ...params, isFresh }, { signal, timeoutMs: CHECK_TIMEOUT_MS }),
)
const isChecking = ref(false)
async function read(isFresh = false): Promise<void> {
  isChecking.value = isFresh
  if (await checking.run(isFresh)) isChecking.value = false
  await summaries.refresh()
}
watch(
  () => Math.floor(time.nowMs / READ_EVERY_MS),
  () => checking.busy.value || read(),
  { immediate: true },
)
watch(
  () => operations.of(props.clusterId)[0]?.endedAtMs,
  (endedAtMs) => endedAtMs && read(true),
)
const readiness = computed(() => (time.isLive ? checking.value.value : null))
const findings = computed(() => readiness.value?.findings ?? [])
const acceptedCount = computed(() => findings.value.filter(({ accepted }) => accepted).length)
const consequenceOf = ({ accepted, consequence }: ReviewedFinding): string =>
  accepted
    ? [`“${accepted.reason}”`, accepted.by && personOf(accepted.by)].filter(Boolean).join(' · ')
    : translate(consequence)

const forecasting = useRequest((signal) =>
  client.call(
    'outlook.list',
    { ...params, atMs: time.viewMs && Math.round(time.viewMs), isComplete: true },
    { signal },
  ),
)
watch([() => Math.floor(time.atMs / READ_EVERY_MS), () => time.isLive], () => forecasting.run(), { immediate: true })
const forecasts = computed(() =>
  Map.groupBy(forecasting.value.value ?? [], (item) => {
    const { forecast } = item
    if (isFinding(item, time.atMs)) return 'open'
    return forecast.kind === 'too-early' || (forecast.kind === 'expected' && forecast.latestMs === null)
      ? 'unchecked'
      : 'passed'
  }),
)
const isCapacity = ({ kind }: OutlookItem): boolean => kind !== 'certificate' && kind !== 'catches-up'

// Advice may need a replay in the simulator, so it is not polled.
const advising = useRequest((signal) => client.call('tuning.advise', params, { signal, timeoutMs: TUNING_TIMEOUT_MS }))
void advising.run()
const tuning = computed(() => (time.isLive ? advising.value.value : null))
const advice = computed(() =>
  Map.groupBy(tuning.value?.advice ?? [], ({ verdict, guidance }) =>
    verdict === 'change'
      ? 'open'
      : verdict === 'fine'
        ? 'passed'
        : verdict === 'too-early' || guidance
          ? 'unchecked'
          : 'inapplicable',
  ),
)
const countOf = (outcome: 'open' | 'passed' | 'unchecked'): number =>
  (forecasts.value.get(outcome)?.length ?? 0) + (advice.value.get(outcome)?.length ?? 0)
const counts = computed(() => ({
  open: countOf('open') + findings.value.length - acceptedCount.value,
  accepted: acceptedCount.value,
  passed: countOf('passed') + (readiness.value?.passed ?? 0),
  unchecked: countOf('unchecked') + (readiness.value?.unchecked.length ?? 0),
}))
const isLoaded = computed(() => [forecasting, advising, checking].every(({ value }) => value.value !== null))
const check = (): void => void Promise.all([forecasting.run(), advising.run(), read(true)])

const switching = useRequest((signal, everyMs: number | null) =>
  client.call('tuning.setRebalancing', { ...params, everyMs }, { signal }),
)
async function setRebalancing(isOn: boolean): Promise<void> {
  const set = await switching.run(isOn ? REBALANCE_EVERY_MS.default : null)
  if (set?.ok && tuning.value) advising.value.value = { ...tuning.value, rebalancing: set.value }
}
const failure = computed(
  () => checking.failure.value ?? forecasting.failure.value ?? advising.failure.value ?? switching.failure.value,
)

function openPlan(action: TuningAction): void {
  if (action.kind === 'switchover')
    operations.plan(props.clusterId, 'switchover', { to: action.to, ...(action.group && { group: action.group }) })
  else if (action.kind === 'move')
    void router.push({ name: 'shards', params, query: { slots: action.slots, to: action.to } })
  else void router.push({ name: 'members', params, query: { 'election-timeout': action.timeoutMs } })
}
</script>

<template>
  <div class="q-page">
    <FailureNotice v-if="failure" :words="describeFailure(failure)" />
    <div v-if="time.isLive" class="cards">
      <div v-if="readiness?.failovers[0]" class="failovers">
        <NextFailover :failover="readiness.failovers[0]" :findings="findings" />
        <details v-if="readiness.failovers.length > 1">
          <summary>
            {{
              readiness.failovers.length - 1 === 1
                ? tr`1 more leader`
                : tr`${readiness.failovers.length - 1} more leaders`
            }}
          </summary>
          <NextFailover
            v-for="each of readiness.failovers.slice(1)"
            :key="each.leader"
            :failover="each"
            :findings="findings"
          />
        </details>
      </div>
      <BackupsCard :cluster-id="clusterId" :shown-with="readiness" @changed="read()" />
    </div>
    <LoginNotice v-if="time.isLive" :cluster-id="clusterId" />
    <Panel
      flush
      :heading="tr`Findings`"
      :note="
        isLoaded
          ? tr`${counts.open} open · ${counts.accepted} accepted · ${counts.passed} passed · ${counts.unchecked} not checked`
          : undefined
      "
    >
      <template #tools>
        <small v-if="readiness?.checkedAtMs">{{ tr`Checked` }} <AgeText :at-ms="readiness.checkedAtMs" /></small>
        <Button v-if="time.isLive" size="s" :busy="isChecking || advising.busy.value" @press="check">{{
          tr`Check now`
        }}</Button>
        <small v-else>{{
          tr`This is the forecast as of the selected time. Charts also show what actually happened.`
        }}</small>
      </template>
      <ul v-if="counts.open + counts.accepted > 0">
        <Finding
          v-for="item of forecasts.get('open')"
          :key="item.key"
          :status="item.forecast.kind === 'reached' ? 'critical' : 'warning'"
          :text="formatMessage(item.sentence)"
          :hint="item.trend ? tr`80 % interval` : undefined"
          :area="isCapacity(item) ? 'capacity' : item.kind"
        >
          <p>
            {{
              isCapacity(item)
                ? formatMessage({ key: `advice.runs-out.${item.kind}`, parameters: {} })
                : findLabel(READINESS_FIX_LABELS, item.kind)
            }}
          </p>
          <OutlookChart v-if="item.trend" :item="item" :trend="item.trend" :label="formatMessage(item.sentence)" />
        </Finding>
        <Finding
          v-for="(each, at) of findings"
          :key="each.code"
          :starts-open="at === 0 && each.severity === 'critical' && !each.accepted"
          :status="each.accepted ? 'accepted' : each.severity"
          :text="translate(each.title)"
          :consequence="consequenceOf(each)"
          :area="each.area"
        >
          <FindingDetails :cluster-id="clusterId" :finding="each" @changed="read()" />
        </Finding>
        <Finding
          v-for="{ topic, text, settings, guidance, action } of advice.get('open')"
          :key="topic"
          starts-open
          status="info"
          :text="translate(text)"
          :area="topic"
        >
          <CommandText v-if="settings" :command="settings.join('\n')" can-copy />
          <p v-if="guidance" class="faint">{{ translate(guidance.text) }} {{ guidance.source }}</p>
          <p v-if="action && access.can('operate', clusterId)">
            <Button size="s" variant="primary" @press="openPlan(action)">{{ tr`Plan change…` }}</Button>
          </p>
        </Finding>
      </ul>
      <EmptyState
        v-else-if="isLoaded && !failure"
        :icon="ShieldCheck"
        :title="tr`No findings`"
        :text="forecasts.get('passed') && tr`Nothing is close to its limit.`"
      />
      <LoadingState v-else-if="!failure" />
      <ul v-if="readiness?.unchecked.length" class="gaps">
        <Finding
          v-for="{ code, title, members, grant, ...gap } of readiness.unchecked"
          :key="`${code} ${gap.reason}`"
          status="unchecked"
          :text="translate(title)"
          :consequence="translate(textOf(gap, 'reason'))"
        >
          <p>{{ members.join(', ') || translate(textOf(gap, 'reason')) }}</p>
          <p v-if="grant === HOST_ACCESS_GRANT">
            <HostAccessButton size="s" variant="primary" :cluster-id="clusterId" @saved="read(true)" />
          </p>
          <CommandText v-else-if="grant" :command="grant" can-copy />
        </Finding>
      </ul>
      <details v-if="countOf('unchecked') > 0">
        <summary>{{ tr`Forecasts and tuning that need more data` }}</summary>
        <p v-if="forecasts.get('unchecked')">
          {{
            (forecasts.get('unchecked')?.length ?? 0) === 1
              ? tr`1 forecast needs more history.`
              : tr`${forecasts.get('unchecked')?.length ?? 0} forecasts need more history.`
          }}
        </p>
        <template v-for="{ topic, text, settings, guidance } of advice.get('unchecked')" :key="topic"
          ><p><b>{{ labelIn(READINESS_AREA_LABELS, topic) }}</b> · {{ translate(text) }}</p>
          <p v-if="guidance" class="faint">{{ translate(guidance.text) }} {{ guidance.source }}</p>
          <CommandText v-if="settings" :command="settings.join('\n')" can-copy
        /></template>
      </details>
    </Panel>
    <Panel v-if="tuning?.rebalancing">
      <Field :label="tr`Rebalance automatically`" :hint="translate(tuning.rebalancing.text)" inline>
        <Switch
          :model-value="tuning.rebalancing.everyMs !== null"
          :disabled="!access.can('admin', clusterId)"
          @update:model-value="setRebalancing"
        />
      </Field>
    </Panel>
  </div>
</template>

<style scoped>
.cards {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-3);
}
.cards > :deep(*) {
  flex: 1 1 300px;
}
.cards > .failovers {
  display: grid;
  flex: 9 1 620px;
  min-width: 0;
}
.failovers details {
  padding-inline: 0;
  border: 0;
  color: inherit;
}
.failovers details > section {
  margin-top: var(--space-2);
}
.gaps {
  border-top: 1px solid var(--line);
}
details {
  padding: var(--space-2) var(--space-3);
  border-top: 1px solid var(--line);
  color: var(--text-2);
}
details p {
  margin-top: var(--space-2);
}
</style>
