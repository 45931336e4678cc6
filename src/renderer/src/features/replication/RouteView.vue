<script setup lang="ts">
/** Primary-backup and chain: the route, what a write waits for, and who belongs. */
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Metric } from '../../../../contract/history'
import { knownOr } from '../../../../core/observation'
import { useClusterMoment, useDerivation, useFormat, useTime } from '../../composables'
import { peaksOf, type ChartSeries } from '../../composables/charts/points'
import TimeChart from '../../composables/charts/TimeChart.vue'
import { useMarks } from '../../composables/charts/useMarks'
import { useSeries } from '../../composables/charts/useSeries'
import { useSteady } from '../../composables/moments/useSteady'
import { wholeLine } from '../../composables/vitals/model'
import { EmptyState, Notice, Panel } from '../../ui'
import type { PairCharts } from './model'
import { legsOf, pacerOf, usualOf, type Hop } from './route'
import RouteDrawing from './RouteDrawing.vue'
import WhoBelongs from './WhoBelongs.vue'
import WriteLegs from './WriteLegs.vue'

const [FLUSH, COMMIT] = ['flush-p50-ms', 'commit-p50-ms'] as const
/** Recording and reading back take less than this. */
const IDLE_AFTER_MS = 10_000
const POINTS_MAX = 300

const props = defineProps<{ clusterId: string; charts: PairCharts }>()
const { t, locale } = useI18n()
const format = useFormat()
const time = useTime()
const derivation = useDerivation(() => props.clusterId)
const { moment } = useClusterMoment(() => props.clusterId)
const range = computed(() => props.charts.range)
const { series } = useSeries(
  props.clusterId,
  computed(() => [FLUSH, COMMIT]),
  range,
  null,
  () => POINTS_MAX,
)
const { events, marks } = useMarks(props.clusterId, range, ['epoch-changed'])
const lit = ref<string | null>(null)

const recorded = (metric: Metric, nodeId: string | undefined) =>
  series.value?.find(({ key }) => key.metric === metric && key.nodeId === nodeId)
const route = computed(() => derivation.value?.configuration?.route ?? 'line')
const hops = computed((): readonly Hop[] => {
  const { nodes = [], links = [] } = derivation.value?.topology ?? {}
  return (derivation.value?.configuration?.members ?? [])
    .flatMap((each) => nodes.filter(({ id }) => id === each))
    .map(({ id, name, fedBy, reachability }) => {
      const link = links.find(
        ({ from, to, state }) => from === fedBy && to === id && state === 'up' && reachability === 'ok',
      )
      const flush = reachability === 'ok' ? usualOf(recorded(FLUSH, id), time.atMs) : null
      return {
        id,
        name,
        flushMs: flush?.value ?? null,
        rttMs: fedBy === undefined ? 0 : knownOr(link?.rttMs ?? null, null),
      }
    })
})
const legs = computed(() => legsOf(route.value, hops.value))
const commits = computed(() => recorded(COMMIT, hops.value[0]?.id))
const told = computed(() => usualOf(commits.value, time.atMs))
const idleMs = computed(() =>
  told.value && time.atMs - told.value.atMs > IDLE_AFTER_MS + 2 * (commits.value?.stepMs ?? 0)
    ? time.atMs - told.value.atMs
    : null,
)
const pacer = computed(() => (told.value && idleMs.value === null ? pacerOf(legs.value) : null))

const names = useSteady(() => (derivation.value?.positions ?? []).map(({ nodeId, name }) => ({ id: nodeId, name })))
const waits = computed((): readonly ChartSeries[] => {
  const whole = wholeLine(
    { id: COMMIT, metric: COMMIT, whole: 'highest' },
    (series.value ?? []).filter(({ key }) => key.metric === COMMIT).map(peaksOf),
  )
  return whole.length === 0
    ? []
    : [
        { id: '', label: t('route.whole'), colour: 'strong', points: whole },
        ...names.value.flatMap(({ id, name }, at) => {
          const flushes = recorded(FLUSH, id)
          return flushes ? [{ id, label: t('route.diskOf', { name }), colour: at + 1, points: peaksOf(flushes) }] : []
        }),
      ]
})
</script>

<template>
  <div v-if="derivation?.configuration" class="view">
    <Panel :heading="t(`route.${route}.heading`)" :note="t(`route.${route}.note`)" flush>
      <template #tools><slot /></template>
      <RouteDrawing
        v-model:lit="lit"
        :route="route"
        :hops="hops"
        :derivation="derivation"
        :moment="moment"
        :charts="charts"
        :pacer-id="pacer?.id"
      />
    </Panel>
    <div class="below">
      <Panel
        :heading="t('route.write')"
        :note="idleMs === null ? t('route.writeNote') : t('route.idle', { span: format.duration(idleMs) })"
      >
        <div class="column">
          <WriteLegs
            v-if="told && legs.length > 0"
            v-model:lit="lit"
            :legs="legs"
            :told-ms="told.value"
            :pacer-id="pacer?.id"
            :is-old="idleMs !== null"
          />
          <EmptyState v-else-if="waits.length === 0" :title="t('route.noWrites')" :text="t('route.noWritesHint')" />
          <p v-else class="faint">{{ t('route.unmeasured') }}</p>
          <Notice v-if="pacer" severity="warning" :title="t('route.pace', { name: pacer.name })">
            {{
              t('route.paceText', {
                name: pacer.name,
                slow: format.milliseconds(pacer.flushMs),
                others: format.milliseconds(pacer.othersMs),
              })
            }}
          </Notice>
          <template v-if="waits.length > 0">
            <h3>{{ t('route.waited') }}</h3>
            <div class="chart">
              <TimeChart
                :label="t('route.waited')"
                :series="waits"
                :from-ms="range.fromMs"
                :to-ms="range.toMs"
                :locale="locale"
                :moment-ms="time.viewMs"
                :marks="marks"
                :format-value="format.milliseconds"
                :no-value-text="t('page.noValue')"
                @seek="time.goTo"
              />
            </div>
          </template>
        </div>
      </Panel>
      <WhoBelongs
        v-model:lit="lit"
        :configuration="derivation.configuration"
        :derivation="derivation"
        :events="events"
      />
    </div>
  </div>
</template>

<style scoped src="./view.css" />
