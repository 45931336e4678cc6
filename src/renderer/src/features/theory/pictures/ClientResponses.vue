<script setup lang="ts">
/** The requests that the clients of a sharded run have sent so far, and their responses. */
import { computed } from 'vue'
import type { ShardRecording } from '#managed/theory/shards/types'
import { tr, translate } from '#renderer/ui/i18n'

const props = defineProps<{ film: ShardRecording; nowMs: number }>()
const emit = defineEmits<{ seek: [atMs: number] }>()
const sentRequests = computed(() =>
  props.film.requests.filter(({ askedAtMs }) => askedAtMs <= props.nowMs).sort((one, other) => one.at - other.at),
)
</script>

<template>
  <div class="answers">
    <h3 v-if="sentRequests.length > 0" class="faint">{{ tr`Client requests` }}</h3>
    <ol>
      <li v-for="{ at, label, answer, askedAtMs, answeredAtMs } of sentRequests" :key="at">
        <button type="button" class="tabular" :title="tr`Show this moment`" @click="emit('seek', askedAtMs)">
          {{ tr`${(askedAtMs / 1_000).toFixed(1)} s` }}
        </button>
        <span>{{ translate(label) }}</span>
        <b>{{ answeredAtMs <= nowMs ? translate(answer) : '…' }}</b>
      </li>
    </ol>
  </div>
</template>

<style scoped>
.answers {
  flex: 1 1 270px;
  min-width: 0;
}
h3 {
  font-size: var(--text-s);
  font-weight: var(--weight-normal);
}
li {
  display: flex;
  align-items: baseline;
  gap: var(--space-2);
  border-top: 1px solid var(--line);
}
button {
  flex: none;
  width: 3.8em;
  min-height: 26px;
  padding: 0;
  border: 0;
  background: none;
  color: var(--accent);
  font-size: var(--text-s);
  text-align: left;
  cursor: pointer;
}
span {
  flex: none;
  color: var(--text-2);
}
b {
  flex: 1;
  font-weight: var(--weight-medium);
  text-align: right;
}
</style>
