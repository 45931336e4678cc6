<script setup lang="ts">
/** What would happen if one leader failed now, by candidate. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { ShieldCheck, ShieldOff, ShieldQuestion, ShieldX } from 'lucide-vue-next'
import type { Failover, Finding } from '#contract/readiness'
import { useTranslation } from '../../composables'
import { Panel } from '../../ui'

const props = defineProps<{ failover: Failover; findings: readonly Finding[] }>()
const ICONS = { works: ShieldCheck, unsafe: ShieldX, excluded: ShieldOff, unknown: ShieldQuestion }
const DIFFERENCES_MAX = 3
const [{ t }, translate] = [useI18n(), useTranslation()]
const pause = computed(() => {
  const { duration, outcome } = props.failover
  if (duration) return t('readiness.next.range', { from: duration.minMs / 1_000, to: duration.maxMs / 1_000 })
  return t(outcome === 'manual' || outcome === 'fails' ? 'readiness.next.byHand' : 'readiness.next.unpredicted')
})
const worstOf = (codes: readonly string[]): Finding[] =>
  props.findings.filter(({ code }) => codes.includes(code)).slice(0, DIFFERENCES_MAX)
</script>

<template>
  <Panel flush :aria-label="t('readiness.next.if', { name: failover.leader })">
    <header>
      <small>{{ t('readiness.next.if', { name: failover.leader }) }}</small>
      <h2>{{ translate(failover.headline) }}</h2>
    </header>
    <table v-if="failover.candidates.length > 0" class="q-grid">
      <thead>
        <tr>
          <th v-for="id of ['candidate', 'verdict', 'pause', 'loss', 'different']" :key="id" scope="col">
            {{ t(`readiness.next.${id}`) }}
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="each of failover.candidates" :key="each.nodeId">
          <th scope="row"><b class="whole">{{ each.name }}</b> <small class="whole">{{ each.place }}</small></th>
          <td>
            <span class="verdict whole" :class="each.verdict">
              <component :is="ICONS[each.verdict]" :size="14" aria-hidden="true" />{{
                t(`readiness.verdicts.${each.verdict}`)
              }}
            </span>
            <small v-if="each.verdict !== 'excluded' && !each.mayBeChosen">{{
              t('readiness.next.notPreferred')
            }}</small>
          </td>
          <td v-if="each.verdict === 'excluded'" colspan="3" class="faint">
            {{ each.excludedBy ?? t('readiness.next.absent') }}
          </td>
          <template v-else>
            <td class="whole" :title="failover.duration?.basis">{{ pause }}</td>
            <td>{{ translate(each.loss) }}</td>
            <td>
              <p v-for="{ code, severity, title } of worstOf(each.differences)" :key="code" :class="severity">
                {{ translate(title) }}
              </p>
              <small v-if="each.differences.length > DIFFERENCES_MAX">{{
                t('readiness.next.more', { n: each.differences.length - DIFFERENCES_MAX })
              }}</small>
              <span v-else-if="each.differences.length === 0" class="faint">{{ t('readiness.next.nothing') }}</span>
            </td>
          </template>
        </tr>
      </tbody>
    </table>
  </Panel>
</template>

<style scoped>
header {
  padding: var(--space-2) var(--space-3);
}
h2 {
  font-size: var(--figure-m);
}
table {
  border-top: 1px solid var(--line);
}
tbody :is(th, td) {
  vertical-align: top;
}
p + p {
  margin-top: var(--space-1);
}
.whole {
  white-space: nowrap;
}
.verdict {
  display: flex;
  align-items: center;
  gap: var(--space-1);
  font-weight: var(--weight-medium);
}
.works {
  color: var(--state-ok);
}
.unsafe,
.critical {
  color: var(--state-lost);
}
</style>
