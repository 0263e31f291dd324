/** `monclave vault`: continuously copies each new key, setting and map to encrypted storage outside the monitors. */
import { Command } from 'commander'
import { hostname } from 'node:os'
import { finishCommand } from '../errors.ts'
import type * as Vault from './vault.ts'

const RUN_SUMMARY = 'follow the monitors, Monclave’s or Ceph’s, and write their changes to the vault'
const BUCKET_HELP = `The settings of a bucket come from the environment, or else from the profile in ~/.aws/config and ~/.aws/credentials. A profile may have keys, a role or another source of credentials; nothing else is tried. Amazon is not chosen if the profile or one of these files is missing or unreadable, or seems to name a server in another way.

  profile      AWS_PROFILE, AWS_CONFIG_FILE, AWS_SHARED_CREDENTIALS_FILE
  keys         AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN
  server       AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL (default: Amazon),
               AWS_IGNORE_CONFIGURED_ENDPOINT_URLS
  region       AWS_REGION (default: us-east-1)
  addressing   AWS_S3_ADDRESSING_STYLE: virtual or path
  further CAs  AWS_CA_BUNDLE, SSL_CERT_FILE, NODE_EXTRA_CA_CERTS
  proxy        HTTPS_PROXY, HTTP_PROXY, NO_PROXY`

const LOCATION_HELP = 'a directory, s3://BUCKET/PATH or https://HOST/BUCKET/PATH'

/** Builds the command, which passes its exit code to `finish`, and its messages to `say` and `sayError`. */
export const vaultCommand = (
  finish: (code: number) => void,
  say: (text: string) => void,
  sayError: (text: string) => void,
): Command => {
  // The implementation is imported lazily, because no other command needs it.
  const run = (action: (vault: typeof Vault) => Promise<string>): Promise<void> =>
    finishCommand(import('./vault.ts').then(action), finish, say, sayError)
  const vault = new Command('vault').description(
    'keep an encrypted copy of the monitors’ data that follows each change',
  )
  vault
    .command('key')
    .description('write a new private key to a file, and print its public key')
    .argument('<file>', 'keep it away from the cluster: without it, nobody can read the vault')
    .action((file: string) => run(({ makeKey }) => makeKey(file)))
  vault
    .command('run')
    .summary(RUN_SUMMARY)
    .description(`${RUN_SUMMARY}\n\n${BUCKET_HELP}`)
    .argument('<place>', LOCATION_HELP)
    .requiredOption('-r, --recipient <key...>', 'public keys; the private key of each opens the vault')
    .requiredOption('-k, --keyring <file>', 'a keyring with the key of mon.')
    .option('-c, --conf <file>', 'the configuration with mon_host (default: as ceph)')
    .option('--name <name>', 'the name of this vault in the cluster’s health', hostname())
    .option('--metrics-file <file>', 'where to write, for Prometheus, until when the vault is up to date')
    .action((location: string, request: Vault.RunVaultOptions) =>
      run(({ runVault }) => runVault(location, request, say)),
    )
  vault
    .command('check')
    .description('read a vault as a restore would, and summarize its contents')
    .argument('<place>', LOCATION_HELP)
    .requiredOption('--key <file>', 'the private key')
    .option('--timeline <number>', 'the timeline to read (default: the newest)')
    .action((location: string, request: Vault.CheckVaultOptions) =>
      run(({ checkVault }) => checkVault(location, request, say)),
    )
  return vault
}
