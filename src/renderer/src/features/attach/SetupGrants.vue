<script setup lang="ts">
/** The grants that a setup needs: as a plan for an administrator's login, and as a script to copy. */
import { LOGIN_PREFIX, type GrantsPlan } from '#contract/setup'
import { listed } from '#core/base'
import CommandText from '../../components/operations/CommandText.vue'
import { Checkbox, CopyButton, Field, Notice, Panel, TextInput } from '../../ui'
import { tr, translate } from '../../ui/i18n'

defineProps<{ plan: GrantsPlan }>()
const user = defineModel<string>('user', { required: true })
const password = defineModel<string>('password', { required: true })
const prefix = defineModel<string>('prefix', { required: true })
const resetsLogins = defineModel<boolean>('resetsLogins', { required: true })
</script>

<template>
  <Panel :heading="tr`Grants`">
    <template #tools><CopyButton :text="plan.script" :label="tr`Copy the script`" /></template>
    <div class="q-stack">
      <p v-if="plan.logins.length > 0">
        {{ tr`These logins will get generated passwords: ${translate(listed(plan.logins.map((each) => each.user)))}.` }}
        {{
          plan.administrator
            ? tr`Enter an administrator’s login to let Quorate create the logins, or run the script yourself.`
            : ''
        }}
      </p>
      <Notice v-if="plan.resets.length > 0" severity="warning">{{
        tr`This resets the password of ${translate(listed(plan.resets))}, if a setup created that login. Any other console that uses it will be locked out.`
      }}</Notice>
      <p v-if="plan.hosts.length > 0">
        {{ tr`The SSH user lacks permissions on ${translate(listed(plan.hosts))}. Run the script there as root.` }}
      </p>
      <template v-if="plan.administrator">
        <p v-if="plan.containerAdministrator">
          {{
            tr`If you enter none, Quorate creates them as ${plan.containerAdministrator}, with the containers’ password.`
          }}
        </p>
        <div class="q-columns">
          <Field :label="tr`Administrator`"
            ><TextInput v-model="user" :placeholder="plan.administrator" :maxlength="256"
          /></Field>
          <Field :label="tr`Administrator’s password`" :hint="tr`Used for this plan only, and not stored.`"
            ><TextInput v-model="password" type="password" :maxlength="4096"
          /></Field>
        </div>
        <Checkbox
          v-if="resetsLogins || plan.logins.length > plan.resets.length"
          v-model="resetsLogins"
          :label="tr`Reset the logins of an earlier setup`"
        />
        <ol class="q-stack tight" :aria-label="tr.context('setup')`Plan`">
          <li v-for="({ title, command }, at) of plan.steps" :key="at">
            <details>
              <summary>{{ at + 1 }}. {{ translate(title) }}</summary>
              <CommandText :command="command" />
            </details>
          </li>
        </ol>
      </template>
      <details class="q-fold">
        <summary>{{ tr`Script` }}</summary>
        <Field
          v-if="plan.logins.length > 0"
          :label="tr`Prefix for new logins`"
          :error="
            LOGIN_PREFIX.test(prefix)
              ? null
              : tr`Use up to 20 lower-case letters, digits and underscores, starting with a letter.`
          "
          ><TextInput v-model="prefix" mono
        /></Field>
        <CommandText :command="plan.script" />
      </details>
    </div>
  </Panel>
</template>
