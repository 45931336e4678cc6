<script setup lang="ts">
/** The charts of the hosts in a recording, one host at a time. */
import { ref } from 'vue'
import { HOSTS_HISTORY_ID } from '#contract/hosts'
import { recordedId } from '#contract/recordings'
import { useOpenRecordings } from '../../composables/recordings/open-recordings'
import { Select } from '../../ui'
import { tr } from '../../ui/i18n'
import HostCharts from './HostCharts.vue'

const props = defineProps<{ clusterId: string }>()
const recording = useOpenRecordings().of(props.clusterId)
const options = (recording?.hosts ?? []).map((value) => ({ value, text: value }))
const name = ref(options[0]?.value ?? '')
</script>

<template>
  <div v-if="recording && name" class="q-page">
    <div class="q-toolbar"><Select v-model="name" :label="tr`Hosts`" :options="options" /></div>
    <HostCharts :key="name" :name="name" :history-id="recordedId(recording.id, HOSTS_HISTORY_ID)" />
  </div>
</template>
