/** Type declarations for punycode.js. Source: README.md of punycode.js 2.3. */
declare module "punycode.js" {
  const punycode: { encode(text: string): string };
  export default punycode;
}
