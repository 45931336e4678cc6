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
import { useTheoryMessages } from '../messages'
import Bars from './Bars.vue'
import Handshakes from './Handshakes.vue'
import type { PictureProps } from './props'

const props = defineProps<PictureProps>()
const { localize } = useTheoryMessages()
const MESSAGES = {
  keys: { en: 'Keys: the first few of {n} photons', zh: '量子密钥分发：{n} 个光子中的前几个' },
  kept: { en: 'Kept bits', zh: '保留的比特' },
  errors: { en: 'Errors (limit 11 %)', zh: '误码率（上限 11%）' },
  consensus: { en: 'Consensus: who leads in {n} elections', zh: '量子共识：{n} 次选举中谁当选' },
  none: { en: 'nobody', zh: '无人' },
  several: { en: 'several', zh: '多个' },
  network: { en: 'Network: the fidelity of {n} qubits', zh: '量子网络：{n} 个量子比特的保真度' },
  teleported: { en: 'Teleported over the relay', zh: '经中继隐形传态' },
  copied: { en: 'Measured and copied', zh: '测量后复制' },
  bound: {
    en: 'The line is at 2/3, the best mean without entanglement.',
    zh: '竖线位于 2/3，这是不用纠缠时平均能达到的最好值。',
  },
  security: { en: 'Security: real TLS 1.3 handshakes', zh: '量子安全：真实的 TLS 1.3 握手' },
}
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
    { name: localize(MESSAGES.none), value: none, tone: 'lost' as const },
    { name: localize(MESSAGES.several), value: several, tone: 'lost' as const },
  ]
  return [...wins.map((value, at) => ({ name: `n${at + 1}`, value, tone: 'accent' as const })), ...failed]
})
const fidelity = (way: 'teleported' | 'copied') => {
  const value = record.value.relay[way] / record.value.relay.qubits
  return { name: localize(MESSAGES[way]), value, text: value.toFixed(3) }
}
</script>

<template>
  <div class="quantum">
    <section>
      <h3>{{ localize(MESSAGES.keys, { n: record.photons.length }) }}</h3>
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
            <th scope="row">{{ localize(MESSAGES.kept) }}</th>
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
            name: localize(MESSAGES.errors),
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
      <h3>{{ localize(MESSAGES.consensus, { n: record.elections.length }) }}</h3>
      <Bars v-if="isShown" :bars="elections" :most="record.elections.length / 2" />
    </section>
    <section>
      <h3>{{ localize(MESSAGES.network, { n: record.relay.qubits }) }}</h3>
      <Bars
        v-if="isShown"
        :bars="[{ ...fidelity('teleported'), tone: toneOf('beats-copying') }, fidelity('copied')]"
        :most="1"
        :limit="CLASSICAL_FIDELITY"
      />
      <small v-if="isShown">{{ localize(MESSAGES.bound) }}</small>
    </section>
    <section>
      <h3>{{ localize(MESSAGES.security) }}</h3>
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
  border-collapse: collapse;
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
