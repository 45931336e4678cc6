<script setup lang="ts">
/** Warns before an outage that a blocking session may be impossible to end. It is no finding, and raises no alert. */
import { computed } from 'vue'
import { remedy } from '#core/base'
import SetupButtons from '../../components/operations/SetupButtons.vue'
import { useOperationSettings } from '../../composables/operations/useOperationSettings'
import { useVerbs } from '../../composables/operations/useVerbs'
import { Notice } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ clusterId: string }>()
const verbs = useVerbs(props.clusterId)
const { settings, reload } = useOperationSettings(props.clusterId)
void reload()
const lacksLogin = computed(
  () => settings.value?.operatorUser === null && verbs.value.some(({ id }) => id === 'terminate'),
)
</script>

<template>
  <Notice v-if="lacksLogin" :title="tr`No operator login is set.`">
    {{ tr`A monitoring-only login cannot terminate a session that blocks writes.` }}
    <template #actions><SetupButtons :cluster-id="clusterId" :advice="remedy.with('cluster operator')" /></template>
  </Notice>
</template>
