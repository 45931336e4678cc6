<script setup lang="ts">
/** What changed before an incident, and what could not be compared. */
import { computed } from 'vue'
import { changeCaveats, changeTime, type Incident } from '#contract/incidents'
import { useFormat, useMessageFormatter } from '#renderer/composables'
import { Panel } from '#renderer/ui'
import { tr } from '#renderer/ui/i18n'

const props = defineProps<{ incident: Incident }>()
const format = useFormat()
const formatMessage = useMessageFormatter()
const changes = computed(() => props.incident.changedFirst ?? [])
const caveats = computed(() => changeCaveats(props.incident))
const formatTime = (atMs: number): string => format.value.when(atMs, props.incident.sinceMs)
</script>

<template>
  <Panel v-if="changes.length + caveats.length > 0" :heading="tr`What changed first`">
    <div class="q-stack">
      <dl v-if="changes.length > 0" class="q-facts">
        <template v-for="(change, at) of changes" :key="at">
          <dt><time>{{ changeTime(change, formatTime) }}</time></dt>
          <dd>{{ formatMessage(change.sentence) }}</dd>
        </template>
      </dl>
      <p v-else>{{ tr`No change was found.` }}</p>
      <details v-if="caveats.length > 0">
        <summary>{{ tr`What this list leaves out` }}</summary>
        <p v-for="({ sentence, grant }, at) of caveats" :key="at">
          {{ formatMessage(sentence) }}
          <code v-if="grant">{{ grant }}</code>
        </p>
      </details>
    </div>
  </Panel>
</template>

<style scoped>
time {
  white-space: nowrap;
}
details p {
  margin-top: var(--space-2);
}
code {
  display: block;
  white-space: pre-wrap;
}
</style>
