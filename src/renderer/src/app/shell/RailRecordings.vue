<script setup lang="ts">
/** The open recordings in the sidebar. They show no state, since none of them is live. */
import { Film } from 'lucide-vue-next'
import { useOpenRecordings } from '../../composables/recordings/open-recordings'
import { usePlayer } from '../../composables/recordings/player'
import { labelIn, tr } from '../../ui/i18n'
import { TOUR_NAME_LABELS } from '../../composables/tour/labels'
import RailEntry from './RailEntry.vue'
import { useRail } from './useRail'

const [recordings, player, rail] = [useOpenRecordings(), usePlayer(), useRail()]
</script>

<template>
  <div v-if="recordings.list.length > 0" class="recordings" role="group" :aria-label="tr`Recordings`">
    <b v-if="rail.isExpanded">{{ tr`Recordings` }}</b>
    <RailEntry
      v-for="{ id, name, shipped, clusterId, incidentId } of recordings.list"
      :key="id"
      :icon="Film"
      :text="shipped ? labelIn(TOUR_NAME_LABELS, shipped) : name"
      :to="`/clusters/${clusterId}/incidents/${encodeURIComponent(incidentId)}`"
      :is-current="id === player.current?.id"
    />
  </div>
</template>

<style scoped>
.recordings {
  flex: none;
  max-height: 30%;
  overflow: hidden auto;
}
b {
  display: block;
  margin: var(--space-1) var(--space-4);
  color: var(--text-2);
  font-size: var(--text-s);
}
</style>
