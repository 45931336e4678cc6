<script setup lang="ts">
/** Lists the keys that had siblings at a past moment, as reported by each member. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { unknown } from '#core/observation'
import { useClusterMoment, useDerivation } from '../../composables'
import { FormattedNumber, Panel } from '../../ui'

const props = defineProps<{ clusterId: string }>()
const { t } = useI18n()
const { moment } = useClusterMoment(() => props.clusterId)
const derivation = useDerivation(() => props.clusterId)
const rows = computed(() =>
  (derivation.value?.topology.nodes ?? []).map(({ id, name, stale }) => ({
    id,
    name,
    said: stale
      ? undefined
      : moment.value?.observations.find(({ nodeId }) => nodeId === id)?.groups[0]?.store?.conflicts,
  })),
)
</script>

<template>
  <Panel :heading="t('conflicts.then')" :note="t('conflicts.thenNote')" flush>
    <table>
      <thead>
        <tr>
          <th
            v-for="key of ['consensus.matrix.who', 'leaderless.open', 'conflicts.which', 'leaderless.settled']"
            :key="key"
            scope="col"
          >
            {{ t(key) }}
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="{ id, name, said } of rows" :key="id">
          <th scope="row">{{ name }}</th>
          <td><FormattedNumber :value="said?.open ?? unknown('unreachable')" /></td>
          <td class="mono">
            {{ said?.keys.map(({ key, versions }) => `${key} (${versions})`).join(', ')
            }}{{ said && said.open > said.keys.length ? ', …' : '' }}
          </td>
          <td><FormattedNumber :value="said?.settled ?? unknown('unreachable')" /></td>
        </tr>
      </tbody>
    </table>
  </Panel>
</template>

<style scoped src="./table.css" />
