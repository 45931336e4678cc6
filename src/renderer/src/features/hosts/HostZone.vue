<script setup lang="ts">
/** The zone of a host, saved on Enter or blur. While it has none, the field shows that of its members. */
import { ref } from 'vue'
import { ZONE_CHARACTERS_MAX } from '#contract/system'
import { useSystem, useToasts } from '../../composables'
import { TextInput } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ host: string; zone: string }>()
const system = useSystem()
const toasts = useToasts()
const typed = ref(props.zone)
async function save(): Promise<void> {
  const { [props.host]: _before, ...others } = system.settings.zones
  const name = typed.value.trim()
  const saved = await system.change({ zones: name === '' ? others : { ...others, [props.host]: name } })
  if (!saved.ok) toasts.fail(tr`Could not save the zone`, saved.error)
}
</script>

<template>
  <div class="q-row">
    <span aria-hidden="true">{{ tr`Zone` }}</span>
    <span
      ><TextInput
        v-model="typed"
        :label="tr`Zone of ${host}`"
        :placeholder="tr`rack b`"
        :maxlength="ZONE_CHARACTERS_MAX"
        @change="save"
    /></span>
  </div>
</template>
