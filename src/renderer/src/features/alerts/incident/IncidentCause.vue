<script setup lang="ts">
/** Why an incident happened: the chain, the lines behind each link for an operator, and what could not be read. */
import { computed, ref, watch } from 'vue'
import {
  newMessages,
  quotedLines,
  quotedSessions,
  savedFacts,
  unreadMessage,
  type Diagnosis,
} from '#contract/diagnosis'
import type { Incident } from '#contract/incidents'
import { causeQuotation, listedClues, proofRows } from '#contract/judgement-fields'
import { textOf } from '#core/base'
import { useMessageFormatter } from '#renderer/composables'
import { Panel } from '#renderer/ui'
import HostAccessButton from '#renderer/components/hosts/HostAccessButton.vue'
import QuotedLines from '#renderer/components/incidents/QuotedLines.vue'
import { tr, translate } from '#renderer/ui/i18n'
import Observed from './Observed.vue'
import type { SavedEvidence } from '#renderer/composables/incidents/useEvidence'

const props = defineProps<{ incident: Incident; saved: SavedEvidence }>()
const NO_DIAGNOSIS: Diagnosis = { chain: [], unread: [], savedLines: 0 }
const formatMessage = useMessageFormatter()

const nameOf = (id: string) => props.incident.accounts?.find(({ clusterId }) => clusterId === id)?.clusterName

const diagnosis = computed(() => props.incident.diagnosis ?? NO_DIAGNOSIS)
const cause = computed(() => props.incident.judgement.cause)
const evidence = computed(() => props.saved.evidence)
const showsAll = ref(false)
watch(showsAll, () => props.saved.refresh())
const root = computed(() => diagnosis.value.chain.find(({ kind, isCause }) => isCause && kind === cause.value?.kind))
/** False also if the cause only says how a member ended, and not why. */
const isExplained = computed(
  () =>
    root.value !== undefined ||
    (cause.value !== null && !diagnosis.value.chain.some(({ kind }) => kind === cause.value?.kind)),
)
const claims = computed(() => proofRows(props.incident.judgement, evidence.value))
const clues = computed(() => listedClues(props.incident.judgement, evidence.value))
const quotations = computed(() => newMessages(evidence.value))
/** The cluster whose logs need host access, unless setting that up is the next step anyway. */
const withoutAccess = computed(() => {
  const action = props.incident.judgement.nextStep?.action
  if (action?.kind === 'open' && action.target === 'host-access') return undefined
  return diagnosis.value.unread.find(({ code }) => code === 'no-host')?.clusterId
})
const observed = computed(() => props.incident.what.filter(({ key }) => key !== cause.value?.sentence.key))
const note = computed(() => {
  const { savedLines } = diagnosis.value
  if (savedLines === 0) return ''
  if (props.saved.lacksLines) return tr`This recording has no log lines`
  return props.saved.mayQuote
    ? savedLines === 1
      ? tr`1 saved log line`
      : tr`${savedLines} saved log lines, merged by corrected time`
    : tr`You need the operator role to see log lines`
})
const facts = computed(() => evidence.value?.members.flatMap(savedFacts) ?? [])
</script>

<template>
  <Panel :heading="tr`Why it happened`" :note="note">
    <template #tools>
      <button
        v-if="saved.mayQuote && diagnosis.savedLines + facts.length > 0"
        type="button"
        class="q-link"
        :aria-expanded="showsAll"
        @click="showsAll = !showsAll"
      >
        {{ showsAll ? tr`Hide the evidence` : tr`Show all evidence` }}
      </button>
    </template>
    <div class="q-stack tight">
      <p v-if="!root && !causeQuotation(cause, evidence)">
        <b>{{ formatMessage(cause?.sentence ?? { key: 'diagnosis.unknown', parameters: {} }) }}</b>
      </p>
      <ol v-if="diagnosis.chain.length > 0" class="q-stack">
        <li v-for="(link, at) of diagnosis.chain" :key="at" class="link" :class="{ root: link === root }">
          <span class="number tabular" aria-hidden="true">{{ at + 1 }}</span>
          <p>
            <b>{{ formatMessage(link.sentence) }}</b> <small v-if="incident.accounts" class="cluster">{{
              nameOf(link.clusterId)
            }}</small>
          </p>
          <div class="proof">
            <Observed
              v-for="(each, index) of link.observations"
              :key="index"
              :at-ms="each.atMs"
              :sentence="each.sentence"
            />
            <QuotedLines :lines="quotedLines(evidence, link.lineIds)" brief />
            <code v-for="session of quotedSessions(evidence, link)" :key="session">{{ session }}</code>
          </div>
        </li>
      </ol>
      <details v-if="clues.length > 0" open>
        <summary>{{ formatMessage({ key: 'field.clues', parameters: {} }) }}</summary>
        <p v-for="({ sentence }, at) of clues" :key="at">{{ formatMessage(sentence) }}</p>
      </details>
      <details v-if="quotations.length > 0" :open="!root?.lineIds.length">
        <summary>{{ tr`New in the logs (${quotations.length})` }}</summary>
        <QuotedLines :lines="quotations" with-detail />
      </details>
      <p v-if="saved.failure" role="alert">{{ translate(textOf(saved.failure, 'message')) }}</p>
      <details v-if="observed.length > 0" :open="!root">
        <summary>{{ tr`What Quorate observed` }}</summary>
        <p v-for="(sentence, at) of observed" :key="at">{{ formatMessage(sentence) }}</p>
      </details>
      <details v-if="claims.length > 0" data-testid="proofs">
        <summary>{{ formatMessage({ key: 'field.proofs', parameters: {} }) }}</summary>
        <dl>
          <template v-for="{ claim, label, proofs } of claims" :key="claim">
            <dt class="faint">{{ formatMessage(label) }}</dt>
            <dd>
              <template v-for="({ atMs, sentence, lineIds }, at) of proofs" :key="at">
                <Observed :at-ms="atMs" :sentence="sentence" />
                <QuotedLines :lines="quotedLines(evidence, lineIds)" brief />
              </template>
            </dd>
          </template>
        </dl>
      </details>
      <details v-if="diagnosis.unread.length > 0" :open="!isExplained">
        <summary>{{ tr`Could not be read (${diagnosis.unread.length})` }}</summary>
        <p v-for="(each, at) of diagnosis.unread" :key="at">
          <b>{{ formatMessage(unreadMessage(each)) }}</b> {{ translate(textOf(each, 'message')) }}
          <template v-if="each.code !== 'no-host'">{{ translate(textOf(each, 'hint')) }}</template>
        </p>
        <HostAccessButton v-if="withoutAccess" :cluster-id="withoutAccess" size="s" />
      </details>
      <div v-if="showsAll" class="saved" role="group" tabindex="0" :aria-label="tr`Saved evidence`">
        <Observed v-for="({ atMs, sentence }, at) of facts" :key="at" :at-ms="atMs" :sentence="sentence" />
        <QuotedLines :lines="quotedLines(evidence)" with-detail />
      </div></div
  ></Panel>
</template>

<style scoped>
.link {
  display: grid;
  grid-template-columns: 20px minmax(0, 1fr);
  gap: 2px var(--space-2);
}
.number {
  height: 20px;
  border-radius: 50%;
  background: var(--state-unknown-soft);
  font-size: var(--text-s);
  line-height: 20px;
  text-align: center;
}
b {
  font-weight: var(--weight-strong);
}
.proof {
  grid-column: 2;
  margin-left: calc(-1 * var(--space-2));
}
.root .proof {
  background: var(--state-lost-soft);
}
code,
details p {
  display: block;
  padding: 2px var(--space-2);
  font-size: var(--text-s);
}
dt {
  padding: var(--space-1) var(--space-2) 0;
  font-size: var(--text-s);
  font-weight: var(--weight-strong);
}
summary {
  color: var(--text-2);
  font-size: var(--text-s);
  line-height: 24px;
  cursor: pointer;
}
.saved {
  max-height: 420px;
  border: 1px solid var(--line);
  overflow-y: auto;
}
</style>
