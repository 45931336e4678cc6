<script setup lang="ts">
/** Who may connect to this console, and how. */
import { Field, Panel, Switch } from '../../ui'
import DeclaredNote from '../../components/config/DeclaredNote.vue'
import { tr } from '../../ui/i18n'
import Tokens from './Tokens.vue'
import { useSettings } from './useSettings'

const { setting, isDeclared } = useSettings()
const postQuantum = setting('requirePostQuantum')
</script>

<template>
  <div class="q-page narrow">
    <Tokens />
    <Panel>
      <Field
        inline
        :label="tr`Require post-quantum key exchange`"
        :hint="
          tr`If enabled, Quorate’s own TLS connections reject sites, browsers and members that do not support X25519MLKEM768. Members apply this setting the next time they start.`
        "
        ><Switch v-model="postQuantum" :disabled="isDeclared('requirePostQuantum')"
      /></Field>
      <DeclaredNote v-if="isDeclared('requirePostQuantum')" />
    </Panel>
  </div>
</template>
