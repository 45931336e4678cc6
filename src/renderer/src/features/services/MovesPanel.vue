<script setup lang="ts">
/** The latest moves of names up to the time bar's moment. Each leads to its own time. */
import { MOVE_EVENT } from '#contract/discovery'
import { useConsole, useFormat, useMessageFormatter, useTime } from '../../composables'
import { Button, Panel } from '../../ui'
import { tr } from '../../ui/i18n'
import { useTimedQuery } from './useTimedQuery'

const MOVES_MAX = 20

const props = defineProps<{ text: string }>()
const [client, time, format, formatMessage] = [useConsole(), useTime(), useFormat(), useMessageFormatter()]
const { result } = useTimedQuery(
  ({ atMs = null }, signal) => {
    const filter = {
      clusterId: null,
      nodeIds: [],
      kinds: [MOVE_EVENT],
      severities: [],
      text: props.text,
      fromMs: null,
      toMs: atMs,
    }
    return client.call('history.events', { filter, beforeId: null, limit: MOVES_MAX }, { signal })
  },
  () => props.text,
)
</script>

<template>
  <Panel v-if="result?.ok" :heading="tr`Moves`">
    <p v-if="result.value.events.length === 0" class="faint">
      {{
        tr`No name has changed its target. Changes are recorded while a cluster’s names are published, routed or watched.`
      }}
    </p>
    <ol v-else>
      <li v-for="{ id, atMs, sentence } of result.value.events" :key="id">
        <Button class="tabular" size="s" variant="quiet" :title="tr`Go to this time`" @press="time.goTo(atMs)">{{
          format.when(atMs)
        }}</Button>
        <span>{{ formatMessage(sentence) }}</span>
      </li>
    </ol>
  </Panel>
</template>

<style scoped>
li {
  display: flex;
  align-items: baseline;
  gap: var(--space-2);
  overflow-wrap: anywhere;
}
li > :first-child {
  flex: none;
}
</style>
