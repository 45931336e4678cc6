<script setup lang="ts">
/** Where no system dialog can ask for consent: what the form of a new replica can do, and the command for the rest. */
import { computed } from 'vue'
import type { ClusterInfo } from '#contract/clusters'
import { additionWords } from '#contract/operation-settings'
import { desktopApi } from '../../bridge'
import type { Draft } from '../../composables/operations/form'
import { Notice } from '../../ui'
import { tr } from '../../ui/i18n'
import CommandLine from '../shards/CommandLine.vue'

const props = defineProps<{ cluster: Pick<ClusterInfo, 'name' | 'site'>; draft: Draft }>()
const words = computed(() =>
  additionWords(props.cluster.name, { ...props.draft, address: props.draft.address?.trim() || 'ADDRESS' }),
)
</script>

<template>
  <template v-if="!desktopApi() || cluster.site">
    <Notice :title="tr`From here, the new server must be on an approved host`">{{
      tr`That is a host on which Quorate already controls a member of any cluster. The server gets the other members’ commands and paths. For another host, or typed commands or paths, use the desktop app or this command on the console’s machine:`
    }}</Notice>
    <CommandLine :words="words" />
  </template>
</template>
