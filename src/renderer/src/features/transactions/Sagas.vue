<script setup lang="ts">
/** Lists the sagas, and shows the steps of the selected one. */
import { computed } from 'vue'
import { isSagaFinished, type ShardSaga, type ShardsDerivation } from '#core/observe'
import { useFormat } from '../../composables'
import SagaDrawing from '../../components/shards/SagaDrawing.vue'
import { Badge, Panel } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { SAGA_STATE_LABELS } from './labels'

const props = defineProps<{
  sagas: readonly ShardSaga[]
  leftOut: ShardsDerivation['sagasLeftOut']
  isHeard: boolean
}>()
const selectedId = defineModel<string | null>({ required: true })
const TONES = { running: 'accent', 'turning-back': 'risk', done: 'ok', undone: 'neutral' } as const
const format = useFormat()
const selected = computed(() => props.sagas.find(({ id }) => id === selectedId.value) ?? props.sagas[0])
const hasMore = computed(() => props.leftOut.unfinished + props.leftOut.finished > 0)
</script>

<template>
  <Panel flush :heading="tr`Sagas`" :note="tr`unfinished and recently finished`">
    <p v-if="hasMore" class="over faint">
      {{ tr`Not listed: ${leftOut.unfinished} unfinished, ${leftOut.finished} recently finished.` }}
    </p>
    <template v-if="selected">
      <ul class="list">
        <li v-for="saga of sagas" :key="saga.id">
          <button type="button" :aria-pressed="saga === selected" @click="selectedId = saga.id">
            <code>{{ saga.id }}</code>
            <Badge :tone="saga.waitsFor !== null && !isSagaFinished(saga) ? 'lost' : TONES[saga.state]">{{
              labelIn(SAGA_STATE_LABELS, saga.state)
            }}</Badge>
            <span class="keys">{{ saga.steps.flatMap(({ keys }) => keys.slice(0, 1)).join(' → ') }}</span>
            <small v-if="saga.forMs > 0" class="tabular">{{ format.span(saga.forMs) }}</small>
          </button>
        </li>
      </ul>
      <p class="over faint">
        <span>{{ tr`Group ${selected.group} stores the saga’s log` }}</span
        ><span>{{ tr`Visible to other clients` }}</span>
      </p>
      <SagaDrawing :saga="selected" />
      <p class="foot faint">
        {{
          tr`Compensation is retried indefinitely. A step that did not respond is retried until its outcome is known, and only then compensated.`
        }}
      </p>
    </template>
    <p v-else-if="!hasMore" class="calm">
      {{ isHeard ? tr`No saga has run recently.` : tr`Unknown: no member has responded recently.` }}
    </p>
  </Panel>
</template>

<style scoped>
.list {
  max-height: 166px;
  overflow: auto;
}
button {
  display: flex;
  align-items: center;
  gap: var(--space-2);
  width: 100%;
  height: 33px;
  padding: 0 var(--space-3);
  border: 0;
  border-bottom: 1px solid var(--line);
  background: none;
  text-align: left;
  white-space: nowrap;
}
button:hover {
  background: var(--surface-hover);
}
button:focus-visible {
  outline-offset: -2px;
}
button[aria-pressed='true'] {
  background: var(--surface-selected);
  box-shadow: inset 3px 0 var(--accent);
}
.keys {
  flex: 1;
  min-width: 0;
  overflow: hidden;
  text-overflow: ellipsis;
  color: var(--text-2);
}
.over {
  display: flex;
  justify-content: space-between;
  gap: var(--space-3);
  padding: var(--space-2) var(--space-3);
}
.foot {
  padding: var(--space-2) var(--space-3);
  border-top: 1px solid var(--line);
  background: var(--surface-1);
}
.calm {
  padding: var(--space-4) var(--space-3);
  color: var(--text-2);
}
</style>
