import {
  SessionService,
  type CodeWay,
  type ContinueSignInResponse,
  type SecondStep,
} from "@holdfast/proto/drive/v1/drive";
import { isHoldfastError } from "@holdfast/base";
import { parseWords } from "../arguments.ts";
import type { Command, CommandContext } from "../command.ts";
import { exitCodes, ExitSignal, UsageError } from "../exit-code.ts";
import { loadHalfSignIn, removeHalfSignIn, saveHalfSignIn, saveProfile, serverAddress } from "../profile.ts";
import { edgeClient } from "../session.ts";
import { readPassword } from "./account.ts";

export const login: Command = {
  usage: "login --server URL [--email E] [--password-stdin] [--code N]",
  summary: "sign in and remember it; asks for what is not given",
  async run(words, context) {
    const { output, terminal } = context;
    const rules = {
      server: { type: "string" },
      email: { type: "string" },
      "password-stdin": { type: "boolean" },
      code: { type: "string" },
    } as const;
    const parsed = parseWords(words, rules, { min: 0, max: 0, usage: login.usage });
    const server = serverAddress(parsed.text("server") ?? process.env["HOLDFAST_SERVER"] ?? "http://127.0.0.1:8080");
    const code = parsed.text("code");
    const isComplete = parsed.text("email") !== undefined && (parsed.flag("password-stdin") || code !== undefined);
    if (!isComplete && !terminal.isInteractive) {
      throw new UsageError("Without a terminal to ask on, login needs --email E and --password-stdin.");
    }
    const email = (parsed.text("email") ?? (await terminal.ask("E-mail: "))).trim();
    const account = { server, email };
    const answer = code === undefined ? await signIn(account, context) : await goOn(account, code);
    await saveProfile({ server, token: answer.token });
    await removeHalfSignIn();
    // Its answer names the other gateways.
    await edgeClient(SessionService, { server, token: answer.token })
      .whoAmI({})
      .catch(() => undefined);
    output.document({ server, email: answer.account?.email, isAdmin: answer.account?.isAdmin });
    output.line(`Signed in to ${server} as ${answer.account?.email ?? email}.`);
  },
};

interface AccountAtServer {
  readonly server: string;
  readonly email: string;
}

type SignedIn = Pick<ContinueSignInResponse, "account" | "token">;

async function signIn({ server, email }: AccountAtServer, context: CommandContext): Promise<SignedIn> {
  const password = await readPassword(context.terminal);
  const client = edgeClient(SessionService, { server });
  const answer = await client.signIn({ email, password, channel: "cli", keepSignedIn: true });
  const { secondStep } = answer;
  if (secondStep === undefined) return answer;
  if (context.terminal.isInteractive) return askForCode(server, secondStep, context);
  const { kind, sentTo } = usedFactor(secondStep);
  await saveHalfSignIn({ server, email, ticket: secondStep.ticket, way: kind });
  throw new ExitSignal(
    exitCodes.denied,
    `${whereTheCodeIs(secondStep)} Repeat this line with --code and the six digits, within 5 minutes.`,
    { needs: "code", channel: kind, sentTo },
  );
}

/** Goes on with the sign-in of an earlier call. */
async function goOn({ server, email }: AccountAtServer, code: string): Promise<SignedIn> {
  const half = await loadHalfSignIn(server, email);
  if (half === undefined) throw new UsageError("No code was asked for. Run the same line without --code first.");
  return edgeClient(SessionService, { server }).continueSignIn({
    ticket: half.ticket,
    way: factorOf(code, half.way),
    code,
  });
}

async function askForCode(
  server: string,
  secondStep: SecondStep,
  { output, terminal }: CommandContext,
): Promise<SignedIn> {
  const client = edgeClient(SessionService, { server });
  const { ticket, ways } = secondStep;
  const sentFactors = ways.filter(({ sentTo }) => sentTo !== "");
  let factor = usedFactor(secondStep).kind;
  output.note(whereTheCodeIs(secondStep));
  if (sentFactors.length > 0) output.note(`For another one, type ${sentFactors.map(({ kind }) => kind).join(" or ")}.`);
  for (;;) {
    const typed = (await terminal.ask("Code: ")).trim();
    const wanted = sentFactors.find(({ kind }) => kind === typed.toLowerCase());
    try {
      if (wanted === undefined)
        return await client.continueSignIn({ ticket, way: factorOf(typed, factor), code: typed });
      await client.sendCode({ ticket, way: wanted.kind });
      factor = wanted.kind;
      output.note(`A code was sent to ${wanted.sentTo}.`);
    } catch (thrown) {
      if (!isHoldfastError(thrown, "unauthenticated", "invalidArgument", "precondition", "tooBusy")) throw thrown;
      output.note(thrown.message);
    }
  }
}

/** Only recovery codes have letters, so they can be given in place of any other code. */
function factorOf(code: string, factor: string): string {
  return /[a-z]/i.test(code) ? "recovery" : factor;
}

function usedFactor({ ways, sentBy }: SecondStep): Pick<CodeWay, "kind" | "sentTo"> {
  return ways.find(({ kind }) => kind === sentBy) ?? ways[0] ?? { kind: sentBy, sentTo: "" };
}

function whereTheCodeIs(secondStep: SecondStep): string {
  const { kind, sentTo } = usedFactor(secondStep);
  return kind === "authenticator" ? "Your authenticator app shows a code." : `A code was sent to ${sentTo}.`;
}
