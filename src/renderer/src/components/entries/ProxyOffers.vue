<script setup lang="ts">
/** Offers to make an entry point of each address that was attached as a member, but may be a proxy's. */
import { watch } from 'vue'
import { useConsole, useRequest } from '../../composables'
import { Notice } from '../../ui'
import { translate } from '../../ui/i18n'
import AddEntry from './AddEntry.vue'

const props = defineProps<{ clusterId: string; band?: boolean }>()
const client = useConsole()
const { run: search, value: offers } = useRequest((signal) =>
  client.call('setup.proxies', { clusterId: props.clusterId }, { signal }),
)
watch(
  () => props.clusterId,
  () => void search(),
  { immediate: true },
)
</script>

<template>
  <Notice v-for="{ address, to, clusterId: owner, text } of offers" :key="address" :band="band" :data-proxy="address">
    {{ translate(text) }}
    <template #actions><AddEntry :cluster-id="owner" :preset="{ address, to }" @added="search" /></template>
  </Notice>
</template>
