<script setup lang="ts">
/** Why an incident happened: the chain, the lines behind each link for an operator, and what could not be read. */
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import {
  quotedLines,
  quotedSessions,
  rootCauseOf,
  savedFacts,
  unreadMessage,
  type Diagnosis,
} from '#contract/diagnosis'
import type { Incident } from '#contract/incidents'
import { textOf } from '#core/base'
import { useAccess, useConsole, useFormat, useMessageFormatter, useRequest } from '../../composables'
import { useTranslation } from '../../composables/message/useTranslation'
import { Button } from '../../ui'
import HostAccessButton from '../hosts/HostAccessButton.vue'
import QuotedLines from './QuotedLines.vue'

const props = defineProps<{ incident: Incident; diagnosis: Diagnosis }>()
const { t } = useI18n()
const [access, client, format] = [useAccess(), useConsole(), useFormat()]
const formatMessage = useMessageFormatter()
const translate = useTranslation()

const mayQuote = computed(() => access.can('operate', props.incident.clusterId))
const showsAll = ref(false)
const {
  run,
  value: evidence,
  failure,
} = useRequest((signal) => client.call('incidents.evidence', { incidentId: props.incident.id }, { signal }))
watch([() => JSON.stringify([props.incident.id, props.diagnosis]), mayQuote, showsAll], () => mayQuote.value && run(), {
  immediate: true,
})
const root = computed(() => rootCauseOf(props.diagnosis))
const errors = computed(() => quotedLines(evidence.value, evidence.value?.unrecognisedIds))
const withoutAccess = computed(() =>
  props.diagnosis.unread.flatMap(({ code, clusterId }) => (code === 'no-host' ? clusterId : [])).slice(0, 1),
)
const facts = computed(() => evidence.value?.members.flatMap(savedFacts) ?? [])
</script>

<template>
  <div class="why" role="group" :aria-label="t('incidents.why.title')">
    <div class="title">
      <h3>{{ t('incidents.why.title') }}</h3>
      <span v-if="diagnosis.savedLines > 0" class="faint">{{
        mayQuote ? t('incidents.why.saved', diagnosis.savedLines) : t('incidents.why.needsOperator')
      }}</span>
      <Button
        v-if="mayQuote && diagnosis.savedLines + facts.length > 0"
        class="all"
        size="s"
        variant="quiet"
        :aria-expanded="showsAll"
        @press="showsAll = !showsAll"
        >{{ t(showsAll ? 'incidents.why.hide' : 'incidents.why.show') }}</Button
      >
    </div>
    <p v-if="!root">{{ t(diagnosis.savedLines > 0 ? 'incidents.why.unexplained' : 'incidents.why.noEvidence') }}</p>
    <ol v-if="diagnosis.chain.length > 0">
      <li v-for="(link, at) of diagnosis.chain" :key="at" class="link" :class="{ root: link === root }">
        <span class="number tabular" aria-hidden="true">{{ at + 1 }}</span>
        <b>{{ formatMessage(link.sentence) }}</b>
        <div class="proof">
          <QuotedLines :lines="quotedLines(evidence, link.lineIds)" />
          <code v-for="session of quotedSessions(evidence, link)" :key="session">{{ session }}</code>
        </div>
      </li>
    </ol>
    <p v-if="failure" role="alert">{{ translate(textOf(failure, 'message')) }}</p>
    <details v-if="errors.length > 0" :open="!root">
      <summary>{{ t('incidents.why.errors', { count: errors.length }) }}</summary>
      <QuotedLines :lines="errors" with-detail />
    </details>
    <details v-if="diagnosis.unread.length > 0" :open="!root">
      <summary>{{ t('incidents.why.unread', { count: diagnosis.unread.length }) }}</summary>
      <p v-for="(each, at) of diagnosis.unread" :key="at">
        <b>{{ formatMessage(unreadMessage(each)) }}</b> {{ translate(textOf(each, 'message')) }}
        <template v-if="each.code !== 'no-host'">{{ translate(textOf(each, 'hint')) }}</template>
      </p>
      <HostAccessButton v-for="id of withoutAccess" :key="id" :cluster-id="id" size="s" />
    </details>
    <div v-if="showsAll" class="saved" role="group" tabindex="0" :aria-label="t('incidents.why.evidence')">
      <p v-for="({ atMs, sentence }, at) of facts" :key="at">
        <time class="faint tabular">{{ format.clock(atMs) }}</time> {{ formatMessage(sentence) }}
      </p>
      <QuotedLines :lines="quotedLines(evidence)" with-detail />
    </div>
  </div>
</template>

<style scoped>
.why,
ol {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: var(--space-2);
}
.why {
  padding: var(--space-3);
}
ol {
  padding: 0;
}
.title {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 0 var(--space-2);
}
.all {
  margin-left: auto;
}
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
  font-weight: var(--weight-medium);
}
.proof {
  grid-column: 2;
}
.root .proof {
  background: var(--state-lost-soft);
}
code,
details p,
.saved p {
  display: block;
  padding: 2px var(--space-2);
  font-size: var(--text-s);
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
