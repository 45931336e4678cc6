<script setup lang="ts">
/** Timeline of an incident. Clicking an entry opens its moment; entries after the moment shown are dimmed. */
import { useI18n } from 'vue-i18n'
import { Bell, Crown, EyeOff, FlaskConical, Server, Unlink } from 'lucide-vue-next'
import type { IncidentPart } from '#contract/incidents'
import { useFormat } from '../../composables/format/format'
import { useMessageFormatter } from '../../composables/message/useMessageFormatter'

defineProps<{
  parts: readonly IncidentPart[]
  viewMs: number | null
  clusterOf?: (part: IncidentPart) => string
  noteOf?: (part: IncidentPart) => string
}>()
const emit = defineEmits<{ open: [atMs: number, clusterId: string | undefined] }>()
const { t } = useI18n()
const formatMessage = useMessageFormatter()
const format = useFormat()
const ICONS = {
  fault: FlaskConical,
  member: Server,
  election: Crown,
  link: Unlink,
  alert: Bell,
  unseen: EyeOff,
} as const
</script>

<template>
  <ol :aria-label="t('incidents.course')">
    <li v-for="(part, at) of parts" :key="at">
      <button
        type="button"
        :class="[part.kind, { later: viewMs !== null && part.atMs > viewMs }]"
        @click="emit('open', Math.ceil(part.atMs), part.clusterId)"
      >
        <component :is="ICONS[part.kind]" :size="13" aria-hidden="true" />
        <time>{{ format.clock(part.atMs) }}.{{ Math.floor((part.atMs % 1000) / 100) }}</time>
        <span class="said"
          ><b v-if="clusterOf?.(part)">{{ clusterOf(part) }}</b>{{ formatMessage(part.sentence) }}</span
        >
        <small v-if="noteOf">{{ noteOf(part) }}</small>
      </button>
    </li>
  </ol>
</template>

<style scoped>
button {
  display: flex;
  align-items: baseline;
  gap: var(--space-2);
  width: 100%;
  min-height: 24px;
  padding: 3px var(--space-3);
  border: 0;
  background: none;
  font-size: var(--text-s);
  text-align: left;
}
button:hover {
  background: var(--surface-hover);
}
button:focus-visible {
  outline-offset: -2px;
}
svg {
  align-self: flex-start;
  margin-top: 2px;
  color: var(--text-3);
}
.election svg {
  color: var(--accent);
}
time {
  flex: none;
  color: var(--text-3);
}
.said {
  flex: 1;
  min-width: 0;
}
b {
  margin-right: var(--space-2);
  font-weight: var(--weight-medium);
}
small {
  max-width: 35%;
  text-align: right;
}
.later {
  color: var(--text-3);
  font-style: italic;
}
</style>
