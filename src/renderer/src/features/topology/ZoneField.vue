<script setup lang="ts">
/** Sets the zone of a member manually. It is saved on Enter or blur. */
import { ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { ZONE_CHARACTERS_MAX } from '../../../../contract/system'
import { failureTextWithDetail, useAccess, useClusters, useConsole, useFailureFormatter } from '../../composables'
import { Field, TextInput } from '../../ui'

const props = defineProps<{ clusterId: string; nodeId: string; zone: string }>()
const access = useAccess()
const { t } = useI18n()
const client = useConsole()
const clusters = useClusters()
const describeFailure = useFailureFormatter()
const draft = ref(props.zone)
const error = ref<string | null>(null)
watch(
  () => props.zone,
  (zone) => (draft.value = zone),
)
async function save(): Promise<void> {
  const saved = await client.call('clusters.zone', {
    clusterId: props.clusterId,
    nodeId: props.nodeId,
    zone: draft.value.trim() || null,
  })
  error.value = saved.ok ? null : failureTextWithDetail(describeFailure(saved.error))
}
</script>

<template>
  <Field :label="t('member.zone')" :hint="t('member.zoneHint')" :error="error"
    ><TextInput
      v-model="draft"
      :maxlength="ZONE_CHARACTERS_MAX"
      :disabled="clusters.isDeclared(clusterId) || !access.can('admin', clusterId)"
      @change="save"
  /></Field>
</template>
