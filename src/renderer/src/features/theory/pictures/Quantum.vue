<script setup lang="ts">
/**
 * The first photons and the error rate, the results of the elections, the fidelity of the relay, and the real
 * handshakes.
 */
import { computed } from 'vue'
import { present } from '#core/base'
import type { Photon, Polarised } from '#managed/theory/quantum/experiments'
import {
  CLASSICAL_FIDELITY,
  electionStatistics,
  ERROR_RATE_MAX,
  isWrong,
  keyStatistics,
} from '#managed/theory/quantum/statistics'
import { labelIn, tr } from '#renderer/ui/i18n'
import { formatFigure } from '../figure'
import Bars from './Bars.vue'
import Handshakes from './Handshakes.vue'
import { PICTURE_QUANTUM_LABELS } from './labels'
import type { PictureProps } from './props'

const props = defineProps<PictureProps>()
const PHOTONS_SHOWN = 14
/** The maximum of the error rate bar. */
const ERROR_SCALE = 0.3
const PEOPLE = { alice: 'Alice', eve: 'Eve', bob: 'Bob' } as const
const isShown = computed(() => props.nowMs > 0)
const record = computed(() => present(props.side.quantum, 'the side is a quantum experiment'))
const photons = computed(() => record.value.photons.slice(0, PHOTONS_SHOWN))
const toneOf = (check: string) =>
  props.findings.some((finding) => finding.check === check && finding.outcome === 'broken') ? 'lost' : 'accent'
const degreesOf = ({ axis, bit }: Polarised): number => (axis === 'z' ? 0 : -45) - 90 * bit
const outcomeOf = (photon: Photon): string =>
  !isShown.value ? '' : photon.use === 'dropped' ? 'dropped' : isWrong(photon) ? 'wrong' : 'right'
const errors = computed(() => keyStatistics(record.value.photons).errorRate)
const elections = computed(() => {
  const { wins, none, several } = electionStatistics(record.value.elections)
  const failed = [
    { name: tr`nobody`, value: none, tone: 'lost' as const },
    { name: tr`several`, value: several, tone: 'lost' as const },
  ]
  return [...wins.map((value, at) => ({ name: `n${at + 1}`, value, tone: 'accent' as const })), ...failed]
})
const fidelity = (way: 'teleported' | 'copied') => {
  const value = record.value.relay[way] / record.value.relay.qubits
  return { name: labelIn(PICTURE_QUANTUM_LABELS, way), value, text: value.toFixed(3) }
}
</script>

<template>
  <div class="quantum">
    <section>
      <h3>{{ tr`Keys: the first few of ${formatFigure(record.photons.length)} photons` }}</h3>
      <table>
        <tbody>
          <tr v-for="(name, who) of PEOPLE" :key="who">
            <th scope="row">{{ name }}</th>
            <td v-for="(photon, at) of photons" :key="at" :class="outcomeOf(photon)">
              <template
                v-for="seen of photon[who] && (isShown || who === 'alice') ? [photon[who]] : []"
                :key="seen.axis"
              >
                <svg viewBox="-8 -8 16 16" aria-hidden="true">
                  <g :transform="`rotate(${degreesOf(seen)})`">
                    <path class="basis" d="M0 -7V7" />
                    <path d="M-7 0H7" />
                  </g></svg
                >{{ seen.bit }}
              </template>
            </td>
          </tr>
          <tr>
            <th scope="row">{{ tr`Kept bits` }}</th>
            <td v-for="(photon, at) of photons" :key="at" :class="outcomeOf(photon)">
              {{ { right: '✓', wrong: '✗' }[outcomeOf(photon)] }}
            </td>
          </tr>
        </tbody>
      </table>
      <Bars
        v-if="isShown"
        :bars="[
          {
            name: tr`Errors (limit 11 %)`,
            value: errors,
            text: `${(100 * errors).toFixed(1)} %`,
            tone: toneOf('shares-key'),
          },
        ]"
        :most="ERROR_SCALE"
        :limit="ERROR_RATE_MAX"
      />
    </section>
    <section>
      <h3>{{ tr`Consensus: who leads in ${formatFigure(record.elections.length)} elections` }}</h3>
      <Bars v-if="isShown" :bars="elections" :most="record.elections.length / 2" />
    </section>
    <section>
      <h3>{{ tr`Network: the fidelity of ${formatFigure(record.relay.qubits)} qubits` }}</h3>
      <Bars
        v-if="isShown"
        :bars="[{ ...fidelity('teleported'), tone: toneOf('beats-copying') }, fidelity('copied')]"
        :most="1"
        :limit="CLASSICAL_FIDELITY"
      />
      <small v-if="isShown">{{ tr`The line is at 2/3, the best mean without entanglement.` }}</small>
    </section>
    <section>
      <h3>{{ tr`Security: real TLS 1.3 handshakes` }}</h3>
      <Handshakes v-if="isShown" />
    </section>
  </div>
</template>

<style scoped>
.quantum {
  display: flex;
  flex: 1;
  flex-wrap: wrap;
  gap: 1px;
  background: var(--line);
}
section {
  display: flex;
  flex: 1 1 max(310px, 40%);
  flex-direction: column;
  gap: var(--space-2);
  min-width: 0;
  padding: var(--space-3);
  background: var(--surface-2);
}
h3 {
  font-size: var(--text-m);
  font-weight: var(--weight-strong);
}
table {
  width: 100%;
  table-layout: fixed;
  font-size: var(--text-s);
}
th {
  width: 5.8em;
  color: var(--text-2);
  font-weight: var(--weight-normal);
  text-align: left;
}
td {
  padding: 2px 0;
  line-height: 1.1;
  text-align: center;
}
svg {
  display: block;
  width: 14px;
  margin: 0 auto;
  stroke: currentcolor;
  stroke-width: 2.4;
}
.basis {
  stroke-width: 0.7;
}
.dropped {
  color: var(--text-3);
}
.right {
  background: var(--state-ok-soft);
  color: var(--state-ok);
}
.wrong {
  background: var(--state-lost-soft);
  color: var(--state-lost);
}
</style>
