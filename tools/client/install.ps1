# Installs or upgrades the holdfast command for the current user. It works in Windows PowerShell 5.1 and newer.
# The braces make PowerShell read the whole script first, so a truncated download runs nothing.
& {
  $ErrorActionPreference = 'Stop'
  # The progress bar slows down the downloads of Windows PowerShell severely.
  $ProgressPreference = 'SilentlyContinue'
  $server = '@SERVER@'
  $registry = if ($env:npm_config_registry) { $env:npm_config_registry.TrimEnd('/') } else { 'https://registry.npmjs.org' }
  $node = '@NODE win-x64@'.Split(' ')
  $blake3 = '@BLAKE3 win32-x64-msvc@'.Split(' ')

  function Fail($reason) {
    throw "Holdfast was not installed. $reason"
  }

  # Downloads an archive, checks its SHA-512 hash, and unpacks it into a new folder.
  function Unpack($folder, $url, $hash) {
    Write-Host "Downloading $url"
    Invoke-WebRequest -UseBasicParsing -Uri $url -OutFile archive
    if ((Get-FileHash -Algorithm SHA512 archive).Hash -ne $hash) {
      Fail 'The download does not have the expected hash. If the server is being upgraded, try again afterwards.'
    }
    $null = New-Item -ItemType Directory $folder
    tar -xzf archive -C $folder --strip-components 1
    if ($LASTEXITCODE -ne 0) { Fail 'The download could not be unpacked.' }
  }

  if ($env:OS -ne 'Windows_NT' -or -not [Environment]::Is64BitOperatingSystem -or -not (Get-Command tar -ErrorAction Ignore)) {
    Fail 'This script needs 64-bit Windows 10 (version 1803) or newer. On Linux and macOS, use install.sh.'
  }

  $top = Join-Path $env:LOCALAPPDATA 'holdfast-client'
  Push-Location -LiteralPath (New-Item -ItemType Directory -Force (Join-Path $top "work/$(New-Guid)")).FullName
  try {
    Unpack new "$server/holdfast-client.tgz" '@CLIENT_HASH@'
    Unpack node "$registry/$($node[0])" $node[1]
    Unpack blake3 "$registry/$($blake3[0])" $blake3[1]
    $null = New-Item -ItemType Directory -Force old, new/lib, 'new/app/node_modules/@napi-rs'
    Move-Item node/bin/node.exe new/lib/node.exe
    Move-Item blake3/*.node 'new/app/node_modules/@napi-rs/blake-hash.node'
    Set-Content -Encoding Ascii -LiteralPath new/app/release.json -Value '{"version":"@VERSION@","commit":""}'
    Remove-Item -Recurse new/libatomic
    $version = new/lib/node.exe new/app/holdfast.mjs --version
    if ($LASTEXITCODE -ne 0) { Fail 'It does not run on this system.' }

    # Windows cannot replace the files of a running client, but it can move them away.
    foreach ($file in @(Get-ChildItem new -Recurse -File -Name)) {
      $target = Join-Path $top $file
      $null = New-Item -ItemType Directory -Force (Split-Path $target)
      if (Test-Path -LiteralPath $target) { Move-Item -LiteralPath $target -Destination old }
      Move-Item -LiteralPath (Join-Path new $file) -Destination $target
    }
  } finally {
    Pop-Location
    # The next upgrade deletes the files that are still in use.
    Remove-Item -LiteralPath (Join-Path $top work) -Recurse -Force -ErrorAction Ignore
  }
  Write-Host "Installed $version in $top."
  Write-Host 'If a folder is syncing already, it uses this version after you next sign in to Windows.'

  # Reading the registry directly keeps references such as %USERPROFILE% in the other entries.
  $bin = Join-Path $top bin
  $userPath = (Get-Item HKCU:\Environment).GetValue('Path', '', 'DoNotExpandEnvironmentNames')
  if ($userPath.Split(';') -notcontains $bin) {
    Set-ItemProperty HKCU:\Environment Path "$bin;$userPath" -Type ExpandString
    # Deleting a variable in this way tells Explorer to read all of them again.
    [Environment]::SetEnvironmentVariable('HOLDFAST_INSTALLING', [NullString]::Value, 'User')
  }
  if ("$env:Path".Split(';') -notcontains $bin) { $env:Path = "$bin;$env:Path" }
  Write-Host "`nTo sync a folder, run:"
  Write-Host '  @NEXT_COMMAND@'
}
