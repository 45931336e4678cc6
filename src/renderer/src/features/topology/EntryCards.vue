<script setup lang="ts">
/** The entry points of a cluster, and what the last probe of each has found. */
import { isEntryFault, type EntryReport } from '#core/observation'
import { entryStateMessage, type ClusterDerivation, type Condition } from '#core/observe'
import { useOwnMessageFormatter } from '../../composables/state/useTerms'
import ResourceActions from '../../components/editing/ResourceActions.vue'
import ConditionMark from '../../components/ranking/ConditionMark.vue'
import { labelIn, tr } from '../../ui/i18n'
import { TOPOLOGY_ENTRY_LABELS } from './labels'
import SideCard from './SideCard.vue'
import { useMayEditEntries } from '../../components/entries/useMayEditEntries'

const props = defineProps<{ clusterId: string; derivation: ClusterDerivation; entries: readonly EntryReport[] }>()
const formatMessage = useOwnMessageFormatter(() => props.clusterId)
const mayEdit = useMayEditEntries(() => props.clusterId)
const conditionOf = ({ result }: EntryReport): Condition =>
  result === 'right' ? 'healthy' : isEntryFault(result) ? 'down' : 'unknown'
</script>

<template>
  <SideCard
    v-for="entry of entries"
    :key="entry.name"
    :heading="labelIn(TOPOLOGY_ENTRY_LABELS, entry.to)"
    :data-entry="entry.name"
  >
    <span class="address">{{ entry.address }}</span><ConditionMark bare :condition="conditionOf(entry)" />
    <template #details>
      <p class="state">{{ formatMessage(entryStateMessage(entry, derivation)) }}</p>
      <p v-if="mayEdit && !entry.isRoute" class="q-row end">
        <ResourceActions
          kind="entry"
          variant="quiet"
          :entry="{ name: entry.name }"
          :removal="tr`Quorate will stop checking this address.`"
        />
      </p>
    </template>
  </SideCard>
</template>

<style scoped>
.address {
  flex: 1;
}
.address,
.state {
  overflow-wrap: anywhere;
}
</style>
