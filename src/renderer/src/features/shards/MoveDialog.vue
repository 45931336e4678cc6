<script setup lang="ts">
/** Prompts for the slots to move and their target group. */
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ShardChange } from '#contract/shards'
import { parseSlots, rangesOf } from '#core/observation/slots'
import { Button, Dialog, Field, Select, TextInput } from '../../ui'

const props = defineProps<{ groups: readonly number[]; firstSlots: string; firstTarget: number }>()
const emit = defineEmits<{ plan: [change: ShardChange]; close: [] }>()
const { t } = useI18n()
const [slots, to, wasSubmitted] = [ref(props.firstSlots), ref(props.firstTarget), ref(false)]
const parsed = computed(() => parseSlots(slots.value.trim()))
const chosen = computed(() => (parsed.value.ok ? parsed.value.value : []))

function submit(): void {
  wasSubmitted.value = true
  if (chosen.value.length > 0) emit('plan', { kind: 'move', slots: rangesOf(chosen.value), to: to.value })
}
</script>

<template>
  <Dialog :open="true" :title="t('shards.move.title')" @update:open="emit('close')">
    <div class="fields">
      <Field
        :label="t('shards.table.slots')"
        :hint="t('shards.move.hint')"
        :error="wasSubmitted && chosen.length === 0 ? t('shards.move.wrong') : null"
        ><TextInput v-model="slots" mono :maxlength="4096" @enter="submit"
      /></Field>
      <Field :label="t('shards.move.to')"
        ><Select v-model="to" :options="groups.map((group) => ({ value: group, text: t('shards.group', { group }) }))"
      /></Field>
    </div>
    <template #foot>
      <Button @press="emit('close')">{{ t('operations.cancel') }}</Button>
      <Button variant="primary" @press="submit">{{ t('shards.move.show') }}</Button>
    </template>
  </Dialog>
</template>

<style scoped>
.fields {
  display: grid;
  gap: var(--space-3);
}
</style>
