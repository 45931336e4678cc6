<script setup lang="ts">
/** Chooses a cluster, or all with an empty id. `withSites` also offers all clusters of each site. */
import { computed } from 'vue'
import { qualifiedId } from '#contract/sites'
import { useClusters } from '../../composables'
import { Select } from '../../ui'
import { tr } from '../../ui/i18n'

const chosen = defineModel<string>({ required: true })
const props = defineProps<{ withSites?: boolean }>()
const clusters = useClusters()
const options = computed(() => {
  const list = clusters.list ?? []
  const sites = props.withSites ? [...new Set(list.flatMap(({ site }) => site ?? []))] : []
  const known = [
    { value: '', text: sites.length > 0 ? tr`All clusters of this console` : tr`All clusters` },
    ...sites.map((site) => ({ value: qualifiedId(site, ''), text: tr`All clusters of ${site}` })),
    ...list.map(({ id }) => ({ value: id, text: clusters.nameOf(id) })),
  ]
  // A link may name a cluster that is gone, or that this user does not see.
  const isKnown = known.some(({ value }) => value === chosen.value)
  return isKnown ? known : [...known, { value: chosen.value, text: tr`Cluster not found.` }]
})
</script>

<template>
  <Select v-model="chosen" :label="tr`Cluster`" :options="options" />
</template>
