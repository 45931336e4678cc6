<script setup lang="ts">
/** Asks for the address that applications use. A suggestion counts only once the user has picked it. */
import type { EntrySuggestion } from '#contract/setup'
import { Button, Field, Panel, TextInput } from '../../ui'
import { tr } from '../../ui/i18n'

defineProps<{ suggestions: readonly EntrySuggestion[]; isValid: boolean }>()
const address = defineModel<string>({ required: true })
</script>

<template>
  <Panel :heading="tr`Which address do your applications use?`" :note="tr`Optional`">
    <div class="q-stack tight">
      <Field
        :label="tr`Entry point to the primary`"
        :hint="
          tr`A proxy, a pooler, a virtual IP or a DNS name. Once you approve, Quorate probes it with the monitoring login.`
        "
        :error="isValid ? null : tr`Specify a host and a port, such as db.internal:5432.`"
        ><TextInput v-model="address" mono :maxlength="300"
      /></Field>
      <div v-if="suggestions.length > 0" class="q-row" role="group" :aria-label="tr`Suggestions`">
        <span class="q-muted" aria-hidden="true">{{ tr`Suggestions` }}</span>
        <Button v-for="each of suggestions" :key="each.address" size="s" @press="address = each.address"
          ><span class="mono">{{ each.address }}</span> · {{ each.program }}</Button
        >
      </div>
    </div>
  </Panel>
</template>
