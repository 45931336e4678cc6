<script setup lang="ts">
/** Says that a plan's clusters are read-only, and lets their admin change that in place. */
import { computed } from 'vue'
import { ok, type Result } from '#core/base'
import { useAccess, useClusters, useConsole, useFailureFormatter, useOperations, useRequest } from '../../composables'
import { Button, FailureNotice, Notice } from '../../ui'
import { tr } from '../../ui/i18n'
import DeclaredBadge from '../config/DeclaredBadge.vue'

const props = defineProps<{ clusterIds: readonly string[]; title: string }>()
const emit = defineEmits<{ changed: [] }>()
const access = useAccess()
const client = useConsole()
const clusters = useClusters()
const operations = useOperations()
const formatFailure = useFailureFormatter()
const changeable = computed(() => props.clusterIds.filter((id) => access.can('admin', id) && !clusters.isDeclared(id)))

const { run, busy, failure } = useRequest(async (): Promise<Result<unknown>> => {
  for (const clusterId of changeable.value) {
    const result = await client.call('operations.setMode', { clusterId, mode: 'operate' })
    if (!result.ok) return result
    operations.settings.set(clusterId, result.value)
  }
  emit('changed')
  return ok()
})
</script>

<template>
  <Notice :title="title">
    {{
      changeable.length > 0
        ? tr`To apply a plan, allow operations. You can make the cluster read-only again in the operation settings.`
        : tr`An admin must allow operations first.`
    }}
    <template #actions>
      <DeclaredBadge v-if="clusterIds.some((id) => clusters.isDeclared(id))" />
      <Button v-if="changeable.length > 0" size="s" :busy="busy" @press="run()">{{ tr`Allow operations` }}</Button>
    </template>
  </Notice>
  <FailureNotice v-if="failure" :words="formatFailure(failure)" />
</template>
