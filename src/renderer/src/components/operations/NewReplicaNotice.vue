<script setup lang="ts">
/** Where no system dialog can ask for consent: what the form of a new replica can do, and the command for the rest. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ClusterInfo } from '#contract/clusters'
import { additionWords } from '#contract/operation-settings'
import { desktopApi } from '../../bridge'
import type { Draft } from '../../composables/operations/form'
import { Notice } from '../../ui'
import CommandLine from '../shards/CommandLine.vue'

const props = defineProps<{ cluster: Pick<ClusterInfo, 'name' | 'site'>; draft: Draft }>()
const { t } = useI18n()
const words = computed(() =>
  additionWords(props.cluster.name, { ...props.draft, address: props.draft.address?.trim() || 'ADDRESS' }),
)
</script>

<template>
  <template v-if="!desktopApi() || cluster.site">
    <Notice :title="t('operate.newReplica.title')">{{ t('operate.newReplica.text') }}</Notice>
    <CommandLine :words="words" />
  </template>
</template>
